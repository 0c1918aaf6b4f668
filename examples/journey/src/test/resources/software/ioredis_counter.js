// Increments a counter through the servers in SENTINELS for each line of input, and prints the result.
const fs = require('node:fs');
const readline = require('node:readline');
const Redis = require('ioredis');

const { SENTINELS, PASSWORD: password, AUTHORITY } = process.env;
// The certificates of the test name no host.
const tls = AUTHORITY ? { ca: fs.readFileSync(AUTHORITY), checkServerIdentity: () => undefined } : undefined;
const redis = new Redis({
  sentinels: SENTINELS.split(',').map((port) => ({ host: '127.0.0.1', port: Number(port) })),
  name: 'mymaster',
  password,
  sentinelPassword: password,
  tls,
  sentinelTLS: tls,
  enableTLSForSentinelMode: Boolean(tls),
  failoverDetector: true,
}).on('error', () => {});

(async () => {
  for await (const line of readline.createInterface({ input: process.stdin })) {
    console.log(await redis.incr('ioredis').then(String, (error) => `failed ${error}`));
  }
})();
