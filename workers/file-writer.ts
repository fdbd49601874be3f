/** Entry point of a thread that writes one file and exits. `workerData` is a `FileWrite`. */
import { dirname } from 'node:path';
import { workerData } from 'node:worker_threads';
import { flushFolder, putFile } from '../src/base/files/files.js';
import type { FileWrite } from '../src/base/files/file-writer.js';

const { path, text } = workerData as FileWrite;
putFile(path, [text]);
flushFolder(dirname(path));
