// A worker or a producer of BullMQ. JobQueue describes the arguments, input and output.
const readline = require('node:readline');
const { Queue, QueueEvents, Worker } = require('bullmq');

const [role, workerPort] = process.argv.slice(2);
const connection = (port) => ({ host: '127.0.0.1', port: Number(port) });

async function work() {
  // The results take the way through the stream of events.
  const events = new QueueEvents('jobs', { connection: connection(workerPort), lastEventId: '0' });
  events.on('completed', ({ returnvalue }) => console.log(`done ${returnvalue}`));
  new Worker('jobs', async (job) => job.data.number, { connection: connection(workerPort) });
}

async function produce() {
  const queues = new Map();
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const [port, number] = line.split(' ');
    if (!queues.has(port)) {
      const once = { ...connection(port), retryStrategy: () => null };
      queues.set(port, new Queue('jobs', { connection: once }).on('error', (error) => console.log(`${error}`)));
    }
    try {
      await queues.get(port).add('job', { number: Number(number) }, { delay: number % 3 === 0 ? 50 : 0 });
      console.log('acknowledged');
    } catch (error) {
      console.log(`failed ${error}`);
    }
  }
}

role === 'work' ? work() : produce();
