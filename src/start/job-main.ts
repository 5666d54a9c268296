// What every thread of the job pool imports: the registry of pure functions that may run elsewhere.
//
// Runs on: job thread.

import { recordBatchJobs } from "../../protocol/src/kafka/record-batch/jobs.ts";
import { scramJobs } from "../security/sasl/jobs.ts";
import { jobRunner } from "../runtime/jobs.ts";

export const runJob = jobRunner({ ...recordBatchJobs, ...scramJobs });
