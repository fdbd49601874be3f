export default { files: ['dist/test/child-programs/needy.js'], workerThreads: false };
