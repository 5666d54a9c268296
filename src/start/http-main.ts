// Entry point of the HTTP thread, which only runs if `gofka.http.port` is set.
//
// Runs on: HTTP thread.

import { workerData } from "node:worker_threads";
import type { HttpThreadData } from "../http/server.ts";
import { serveHttp } from "../http/server.ts";
import { healthRoutes } from "../http/routes/health.ts";
import { historyRoutes } from "../http/routes/history.ts";
import { routesOfMetrics } from "../http/routes/metrics.ts";
import { shrinkHeap } from "../runtime/threads/memory-after-start.ts";

const data = workerData as HttpThreadData;
const metricsRoutes = routesOfMetrics(data.settings, shrinkHeap);
serveHttp(data, [...healthRoutes, ...historyRoutes, ...metricsRoutes]);
