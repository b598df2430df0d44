// For pictures of the web UI: replaces the history of a cluster that has just been started by that of a busy hour.
{
  const POINTS = 720;
  const INTERVAL_MS = 5000;
  const send = window.fetch;
  const atMs = () => {
    const last = Math.floor(Date.now() / INTERVAL_MS) * INTERVAL_MS;
    return Array.from({ length: POINTS }, (_, i) => last - (POINTS - 1 - i) * INTERVAL_MS);
  };
  // Looks random, and is the same for each picture.
  const noise = (i, seed) => ((Math.sin(i * 12.9898 + seed * 78.233) * 43758.5453) % 1) / 2;
  const each = value => Array.from({ length: POINTS }, (_, i) => Math.round(value(i)));
  // The disks were slow for some minutes.
  const trouble = i => Math.exp(-(((i - 422) / 9) ** 2));

  const metrics = node => {
    const bytes = i => 1.1e6 * (1 + 0.35 * Math.sin(i / 110 + 1) + 0.22 * noise(i, node)) * (1 - 0.4 * trouble(i));
    return {
      nodeId: String(node),
      intervalMs: INTERVAL_MS,
      atMs: atMs(),
      recordsIn: each(i => bytes(i) / 420),
      bytesIn: each(bytes),
      bytesOut: each(i => 2.1 * bytes(i - 1)),
      errors: each(i => (node === 2 && trouble(i) > 0.3 && i % 4 === 0 ? 7 * trouble(i) + noise(i, 9) : 0)),
      commitP50Us: each(i => 1300 + 500 * noise(i, node + 3) + 5000 * trouble(i)),
      commitP99Us: each(i => 4800 + 3000 * noise(i, node + 6) + 29000 * trouble(i)),
      logBytes: each(i => 4.12e10 + 6e6 * i),
      freeBytes: each(i => 3.9e11 - 6e6 * i),
    };
  };

  // The consumers stopped for ten minutes and catch up now. The last values are those that the node reports.
  const lag = async (name, init) => {
    const now = await (await send('v1/group.lag', { ...init, body: JSON.stringify({ name }) })).json();
    const shape = i => (i < 380 ? 0.02 : i < 500 ? 0.02 + (2.6 * (i - 380)) / 120 : 1 + (1.62 * (POINTS - 1 - i)) / 219);
    return {
      atMs: atMs(),
      partitions: now.partitions.map(({ topic, partition, lag: last }) => ({
        topic,
        partition,
        records: each(i => last * shape(i) * (1 + 0.04 * noise(i, partition) * (i < POINTS - 1))),
      })),
    };
  };

  window.fetch = async (url, init) => {
    const [, node, method] = url.match(/^v1\/(?:nodes\/(\d+)\/)?(.*)$/);
    const reply =
      method === 'metrics.history' ? metrics(Number(node ?? 1))
      : method === 'group.lag-history' && !node ? await lag(JSON.parse(init.body).name, init)
      : method === 'group.lag-history' ? { atMs: [], partitions: [] }
      : undefined;
    return reply ? new Response(JSON.stringify(reply)) : send(url, init);
  };
}
