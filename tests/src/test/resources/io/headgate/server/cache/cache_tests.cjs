// Drives http-cache-tests with its own server, client and scoring. SUITE is a checkout, or empty for npm's release.
//
//   cache_tests.cjs SUITE origin     serves the tests' origin on port 8000
//   cache_tests.cjs SUITE run FILE   tests the cache on port 8001, and writes a line for each case to FILE:
//                                    its id, its kind, "passed" or "failed", and the reason, separated by tabs
const fs = require('node:fs')
const net = require('node:net')
const path = require('node:path')
const { setTimeout: pause } = require('node:timers/promises')

const [checkout, action, output] = process.argv.slice(2)
const root = checkout || path.dirname(require.resolve('http-cache-tests/package.json'))
const engine = checkout ? path.join(root, 'test-engine') : root
const load = (...parts) => import(path.join(...parts))

// Some lifetimes are two seconds, so a cache on a busy machine must not be given too many cases at once.
const CONCURRENT_CASES = 25

async function awaitPort (port) {
  const connects = () => new Promise(resolve => {
    const socket = net.connect(port, '127.0.0.1', () => { socket.destroy(); resolve(true) })
    socket.on('error', () => resolve(false))
  })
  while (!await connects()) await pause(100)
}

async function run () {
  const runner = await load(engine, 'client/runner.mjs')
  const { determineTestResult } = await load(engine, checkout ? 'lib/results.mjs' : 'lib/display.mjs')
  const groups = (await load(root, 'tests/index.mjs')).default
  const base = 'http://127.0.0.1:8001'
  await awaitPort(8000)
  await awaitPort(8001)
  if (checkout) {
    await runner.runTests(groups, false, base, CONCURRENT_CASES)
  } else {
    // As in the release's own command line.
    groups.push((await load(root, 'tests/surrogate-control.mjs')).default)
    const fetch = require(require.resolve('node-fetch', { paths: [root] }))
    await runner.runTests(groups, fetch, false, base, CONCURRENT_CASES)
  }
  const results = runner.getResults()
  const passes = id => ['✅', 'Y'].includes(determineTestResult(groups, id, results)[2])
  const lines = groups.flatMap(group => group.tests).filter(test => test.id in results).map(test => {
    const missing = (test.depends_on || []).filter(id => !passes(id))
    const reason = missing.length ? `depends on ${missing.join(', ')}` : String(results[test.id][1] || '')
    return [test.id, test.kind || 'required', passes(test.id) ? 'passed' : 'failed', reason.replace(/\s+/g, ' ')]
  })
  fs.writeFileSync(output, lines.map(fields => fields.join('\t') + '\n').join(''))
  process.exit(0)
}

if (action === 'origin') {
  Object.assign(process.env, { npm_config_protocol: 'http', npm_config_port: '8000', npm_config_pidfile: 'origin.pid' })
  load(engine, 'server/server.mjs')
} else {
  run()
}
