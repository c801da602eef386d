//go:build unix

package cli

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/cluster/state"
	"kstate/internal/testkit/clitest"
	"kstate/internal/zk/server"
	"kstate/model/znode"
)

// This file builds and serves large clusters, for tests and benchmarks that measure costs.

// The size of a large cluster.
const (
	scaleTopics     = 1000
	scalePartitions = 100 // per topic, with 3 replicas each
	scaleBrokers    = 12
)

// largeCluster returns the znodes of a cluster of that size, parents first.
func largeCluster() []server.Znode { return clusterOfSize(scaleTopics, scalePartitions) }

func clusterOfSize(topics, partitions int) []server.Znode {
	return clitest.ClusterZnodes(scaleBrokers, topics, partitions, func(topic, partition int) ([]int32, int32) {
		replicas := threeConsecutiveBrokers(int32(topic+partition), scaleBrokers)
		return replicas, replicas[0] // the preferred replica leads
	})
}

// threeConsecutiveBrokers assigns replicas round-robin to brokers that are numbered from 1.
func threeConsecutiveBrokers(offset, brokers int32) []int32 {
	return []int32{offset%brokers + 1, (offset+1)%brokers + 1, (offset+2)%brokers + 1}
}

// treeOf converts znodes to a tree file, in which /controller and the registrations are ephemeral.
func treeOf(znodes []server.Znode) *state.File {
	tree := &state.File{Config: state.DefaultConfig()}
	for _, z := range znodes {
		ephemeral := z.Path == znode.ControllerPath || strings.HasPrefix(z.Path, znode.BrokerIDsPath+"/")
		tree.Znodes = append(tree.Znodes, state.Znode{Path: z.Path, Data: z.Data, Ephemeral: ephemeral})
	}
	return tree
}

func withoutBroker(znodes []server.Znode, id int32) []server.Znode {
	return slices.DeleteFunc(znodes, func(z server.Znode) bool { return z.Path == znode.BrokerIDPath(id) })
}

// serveLarge serves a cluster from a child process.
func serveLarge(t testing.TB, topics, partitions int) (stop func(), addr string) {
	t.Helper()
	cmd := childCommand(t, childJob{Kind: serveJob, Topics: topics, Partitions: partitions})
	in, err := cmd.StdinPipe()
	if err != nil {
		t.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}

	line, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		t.Fatalf("reading the server's address: %v", err)
	}
	stop = func() {
		in.Close()
		_ = cmd.Wait()
	}
	return stop, strings.TrimSpace(line)
}

// serverChild prints the address of a new ZooKeeper server, which it runs until standard input ends.
func serverChild(topics, partitions int) error {
	store := server.NewStore(server.Options{})
	if err := store.Load(clusterOfSize(topics, partitions)); err != nil {
		return err
	}
	session, _ := store.CreateSession(time.Hour)
	result, _ := store.Apply(session, server.Create(znode.ControllerPath, clitest.ControllerData(), server.Ephemeral))
	if result.Code != server.OK {
		return fmt.Errorf("create %s: %s", znode.ControllerPath, result.Code)
	}

	addr, err := server.NewServer(store, server.ServerOptions{}).Listen("127.0.0.1:0")
	if err != nil {
		return err
	}
	fmt.Println(addr)
	_, err = io.Copy(io.Discard, os.Stdin)
	return err
}
