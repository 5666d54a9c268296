// Entry point of job threads: the registry of pure functions that can run off the workers.
//
// Runs on: job thread.

import { recordBatchJobs } from "../../protocol/src/kafka/record-batch/jobs.ts";
import { scramJobs } from "../security/sasl/jobs.ts";
import { jobRunner } from "../runtime/jobs.ts";

export const runJob = jobRunner({ ...recordBatchJobs, ...scramJobs });
