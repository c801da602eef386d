//go:build real

package zkwatch

import (
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"kstate/internal/testkit/realkafka"
)

// Mirrors 100,000 partitions, and compares the time with that of a plain multiRead of the same znodes.
func BenchmarkRealMirror100k(b *testing.B) {
	const (
		topics, partitions = 1000, 100

		znodesPerTopic = 2 + 2*partitions          // the topic and its partitions znode, and each partition and its state
		znodes         = topics*znodesPerTopic + 1 // including /brokers/topics
	)
	address := realkafka.StartZooKeeper(b, realkafka.Require(b, "3.9.2")).Addr
	srv := realServer{address: address, client: realkafka.Dial(b, address)}
	srv.seed(b, "/brokers/topics")

	// Create up to 16 topics at a time.
	var creators sync.WaitGroup
	slots := make(chan struct{}, 16)
	for i := range topics {
		slots <- struct{}{}
		creators.Go(func() {
			if err := srv.createTopic(fmt.Sprintf("/brokers/topics/topic-%04d", i), partitions); err != nil {
				b.Error(err)
			}
			<-slots
		})
	}
	creators.Wait()

	conn := mustDial(b, Options{Servers: address, SessionTimeout: 18 * time.Second})
	for b.Loop() {
		compareMirrorWithMultiRead(b, conn, znodes)
	}
}

// createTopic creates the znodes of a topic in one transaction.
func (s realServer) createTopic(path string, partitions int) error {
	var ops []any
	create := func(path string, data []byte) {
		ops = append(ops, &zk.CreateRequest{Path: path, Data: data, Acl: zk.WorldACL(zk.PermAll)})
	}

	create(path, []byte(strings.Repeat("x", 3000)))
	create(path+"/partitions", nil)
	for i := range partitions {
		partition := fmt.Sprintf("%s/partitions/%d", path, i)
		create(partition, nil)
		create(partition+"/state", []byte(typicalPartitionState))
	}

	_, err := s.client.Multi(ops...)
	return err
}
