package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"strconv"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// runCount writes 0, 1, 2, ... as text to one partition until stdin closes, using franz-go's
// defaults. It prints one line per record: the offset, or the error.
func runCount(ctx context.Context, o options) (any, error) {
	producer, err := o.producer(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		return nil, err
	}
	defer producer.Close()
	over := make(chan struct{})
	go func() {
		_, _ = io.Copy(io.Discard, os.Stdin)
		close(over)
	}()
	var lock sync.Mutex
	result := verified{}
	out := bufio.NewWriter(os.Stdout)
	settled := func(record *kgo.Record, err error) {
		lock.Lock()
		defer lock.Unlock()
		if err != nil {
			result.Failed++
			fmt.Fprintf(out, "failed: %v\n", err)
		} else {
			result.Acked++
			fmt.Fprintln(out, record.Offset)
		}
		_ = out.Flush()
	}
	every := time.NewTicker(time.Second / time.Duration(o.rate))
	defer every.Stop()
	for number := 0; ; number++ {
		select {
		case <-over:
			err := producer.Flush(ctx)
			lock.Lock()
			defer lock.Unlock()
			return result, err
		case <-every.C:
		}
		value := []byte(strconv.Itoa(number))
		producer.Produce(ctx, &kgo.Record{Partition: int32(o.partition), Value: value}, settled)
	}
}
