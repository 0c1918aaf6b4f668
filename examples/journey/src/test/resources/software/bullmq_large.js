// One phase in the life of a large queue of BullMQ. Arguments: port, number of jobs, phase. Prints the results.
const { createHash } = require('node:crypto');
const { once } = require('node:events');
const { Queue, Worker } = require('bullmq');
const Redis = require('ioredis');

const [port, jobs] = process.argv.slice(2, 4).map(Number);
// Without a second connection, no command is repeated.
const connection = { host: '127.0.0.1', port, retryStrategy: () => null };
const queue = new Queue('large', { connection });
const redis = new Redis(connection);
const BATCH = 1000;

async function fill() {
  for (let first = 0; first < jobs; first += BATCH) {
    const data = Array.from({ length: BATCH }, (_, i) => ({ to: `user${first + i}@example.com` }));
    await queue.addBulk(data.map((each) => ({ name: 'mail', data: each })));
  }
}

async function list() {
  const waiting = await queue.getWaiting();
  const hash = createHash('sha1');
  waiting.forEach((job) => hash.update(`${job.id} ${job.data.to}`));
  console.log(`listed ${waiting.length} ${hash.digest('hex')}`);
}

// Marks all waiting jobs as completed, which is much faster than a worker.
async function complete() {
  for (let ids; (ids = await redis.rpop(queue.toKey('wait'), BATCH)); ) {
    await redis.zadd(queue.toKey('completed'), ids.flatMap((id) => [id, id]));
  }
}

// The completion of one job removes all old ones but a hundred.
async function retain() {
  await queue.add('mail', { to: 'last' }, { removeOnComplete: { count: 100 } });
  const worker = new Worker('large', async (job) => job.data.to, { connection });
  const [job, result] = await once(worker, 'completed');
  console.log(`completed ${job.id} ${result}`);
  await worker.close();
}

async function main() {
  await { fill, list, complete, retain, drain: () => queue.drain() }[process.argv[4]]();
  const { waiting, completed, failed } = await queue.getJobCounts();
  await redis.del(queue.toKey('stalled-check')); // It expires.
  console.log(`waiting ${waiting}, completed ${completed}, failed ${failed}, keys ${await redis.dbsize()}`);
  await Promise.all([queue.close(), redis.quit()]);
}

main().catch((error) => {
  console.log(`${error}`);
  process.exit(1);
});
