package server

import (
	"net"
	"testing"
)

// benchDataBytes is about the size of a partition's state znode.
const benchDataBytes = 74

func BenchmarkApplySet(b *testing.B) {
	benchmarkSet(b, newTestStore(b))
}

// BenchmarkLoggedSet is like BenchmarkApplySet, but with a transaction log.
func BenchmarkLoggedSet(b *testing.B) {
	store, err := Open(b.TempDir(), Options{})
	if err != nil {
		b.Fatal(err)
	}
	defer store.Close()

	benchmarkSet(b, store)
}

func benchmarkSet(b *testing.B, store *Store) {
	mustApply(b, store, Create("/n", nil, Persistent))
	data := make([]byte, benchDataBytes)
	for b.Loop() {
		store.Apply(noSession, Set("/n", data, AnyVersion))
	}
}

func BenchmarkCreateDelete(b *testing.B) {
	store := newTestStore(b)
	for b.Loop() {
		store.Multi(noSession, []Op{Create("/n", nil, Persistent), Delete("/n", 0)})
	}
}

func BenchmarkGetDeep(b *testing.B) {
	const path = "/kafka/brokers/topics/orders/partitions/0/state"
	store := newTestStore(b)
	store.Load([]Znode{{Path: path}})
	for b.Loop() {
		store.Get(path)
	}
}

// BenchmarkPipelinedReads sends 1,000 reads at a time over loopback.
func BenchmarkPipelinedReads(b *testing.B) {
	const (
		batchSize  = 1000
		replyBytes = lengthBytes + replyHeaderBytes + lengthBytes + benchDataBytes + statBytes
	)
	server, addr := startServer(b)
	mustApply(b, server.Store(), Create("/n", make([]byte, benchDataBytes), Persistent))
	client := newClient(b, addr)
	var requests []byte
	for i := range int32(batchSize) {
		requests = append(requests, withLength(encodeRequest(i+1, OpGetData, readBody("/n", noWatch)))...)
	}

	for b.Loop() {
		go client.conn.Write(requests)
		for range batchSize {
			client.readBytes(replyBytes)
		}
	}
	b.ReportMetric(float64(b.N)*batchSize/b.Elapsed().Seconds(), "reads/s")
}

// BenchmarkGoZookeeperGet reads through go-zookeeper, over loopback and in memory. The number in
// each name is its parallelism.
func BenchmarkGoZookeeperGet(b *testing.B) {
	store := newTestStore(b)
	server := newTestServer(b, store)
	mustApply(b, store, Create("/n", make([]byte, benchDataBytes), Persistent))
	addr := mustListen(b, server)

	dialers := map[string]func() (net.Conn, error){
		"tcp":  func() (net.Conn, error) { return net.Dial("tcp", addr) },
		"pipe": func() (net.Conn, error) { return server.Dial("bench") },
	}
	for name, dial := range dialers {
		b.Run(name+"/1", func(b *testing.B) {
			client, _ := newGoZookeeperClient(b, dial)
			for b.Loop() {
				client.Get("/n")
			}
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "reads/s")
		})

		b.Run(name+"/64", func(b *testing.B) {
			client, _ := newGoZookeeperClient(b, dial)
			b.SetParallelism(64)
			b.RunParallel(func(pb *testing.PB) {
				for pb.Next() {
					client.Get("/n")
				}
			})
			b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "reads/s")
		})
	}
}
