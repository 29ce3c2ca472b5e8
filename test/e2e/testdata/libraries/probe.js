// Continues the example for Node.js. libraryReport in clientlibraries_test.go describes the output.
const key = '/clients/shared';
client.watch().key(key).watcher().on('put', kv => console.log('event', kv.version));
for (const name of ['a', 'b']) {
  client.lease(10).on('keepaliveSucceeded', () => console.log('renewed', name)).on('lost', error => console.log('lost', error.message));
}
(async () => {
  for (;;) {
    await client.put(key).value('node').then(() => console.log('put', Date.now()), error => console.log('failed', error.message));
    await require('timers/promises').setTimeout(100);
  }
})();
