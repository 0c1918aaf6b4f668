// Starts a socket.io server with one user for each port of journey in the arguments.
// Prints how many users, acknowledgements and other servers the first server finds.
const { once } = require('node:events');
const http = require('node:http');
const { createAdapter } = require('@socket.io/redis-adapter');
const { Redis } = require('ioredis');
const { Server } = require('socket.io');
const { io } = require('socket.io-client');

const PATIENCE = 50_000;

async function start(port) {
  const publisher = new Redis({ host: '127.0.0.1', port: Number(port) });
  const subscriber = publisher.duplicate();
  const web = http.createServer().listen(0, '127.0.0.1');
  const server = new Server(web, { adapter: createAdapter(publisher, subscriber, { requestsTimeout: PATIENCE }) });
  server.on('hello', (answer) => answer(port));
  await once(web, 'listening');
  await subscriber.ping(); // Follows the subscriptions of the adapter.

  const user = io(`http://127.0.0.1:${web.address().port}`, { transports: ['websocket'], timeout: PATIENCE });
  user.on('question', (answer) => answer(port));
  await once(server, 'connection');
  return server;
}

async function main() {
  const [first] = await Promise.all(process.argv.slice(2).map(start));
  const users = await first.fetchSockets();
  const acknowledgements = await first.timeout(PATIENCE).emitWithAck('question');
  const others = await first.serverSideEmitWithAck('hello');
  console.log(`${users.length} users, ${acknowledgements.length} acknowledgements, ${others.length} other servers`);
  process.exit(0);
}

main();
