/**
 * DOM types that comlink's declarations refer to and that Node.js projects lack. This file is not emitted,
 * and no public type mentions comlink, so users of the package need neither.
 */
type MessagePort = import('node:worker_threads').MessagePort;
type Transferable = import('node:worker_threads').TransferListItem;
type EventListenerOrEventListenerObject = Parameters<MessagePort['addEventListener']>[1];
