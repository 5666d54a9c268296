// The codec benchmark's clock: this thread's CPU time, which excludes other processes and V8's
// helper threads.

export function cpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}
