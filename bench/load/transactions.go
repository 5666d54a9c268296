package main

import (
	"context"
	"fmt"
	"math/rand"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// committed holds one transactional producer's results for the measured period.
type committed struct {
	transactions int64
	records      int64
	took         []int64
}

// transact commits transactions back to back until end. A commit is timed from the EndTransaction
// call, after all records have been acknowledged.
func transact(ctx context.Context, o options, number int, warm, end time.Time) (done committed, err error) {
	client, err := o.producer(
		kgo.TransactionalID(fmt.Sprintf("%s-%d-%d", o.topic, o.seed, number)),
		kgo.RecordPartitioner(kgo.ManualPartitioner()),
	)
	if err != nil {
		return done, err
	}
	defer client.Close()
	values, random := payloads(o), rand.New(rand.NewSource(int64(number)))
	for ctx.Err() == nil && time.Now().Before(end) {
		isCounted := time.Now().After(warm)
		if err := client.BeginTransaction(); err != nil {
			return done, err
		}
		for sent := int64(0); sent < o.records; sent++ {
			record := &kgo.Record{Value: values[sent&63], Partition: int32(sent % int64(o.partitions))}
			client.Produce(ctx, record, func(_ *kgo.Record, produced error) {
				if produced != nil {
					err = produced
				}
			})
		}
		if flushed := client.Flush(ctx); flushed != nil || err != nil {
			return done, fmt.Errorf("producing in a transaction: %w, %w", err, flushed)
		}
		at := time.Now()
		if err := client.EndTransaction(ctx, random.Intn(100) >= o.aborted); err != nil {
			return done, err
		}
		if isCounted {
			done.transactions++
			done.records += o.records
			done.took = append(done.took, int64(time.Since(at)))
		}
	}
	return done, nil
}

// runTransactions runs -clients producers. Each transaction has -records records spread over
// -partitions.
func runTransactions(ctx context.Context, o options) (any, error) {
	o.records = max(1, o.records)
	warm := time.Now().Add(o.warmup)
	results, failures := make([]committed, o.clients), make([]error, o.clients)
	cpu := cpuSeconds()
	var all sync.WaitGroup
	for number := range o.clients {
		all.Add(1)
		go func() {
			defer all.Done()
			results[number], failures[number] = transact(ctx, o, number, warm, warm.Add(o.duration))
		}()
	}
	all.Wait()
	var sum committed
	for number, result := range results {
		if failures[number] != nil {
			return nil, failures[number]
		}
		sum.transactions += result.transactions
		sum.records += result.records
		sum.took = append(sum.took, result.took...)
	}
	result := summary(sum.records, sum.records*int64(o.recordBytes), warm, cpu)
	result.latencies = percentiles(sum.took)
	return struct {
		throughput
		Transactions int64 `json:"transactions"`
	}{result, sum.transactions}, ctx.Err()
}
