package zkwatch

import (
	"fmt"
	"reflect"
	"slices"
	"strconv"
	"testing"

	"kstate/internal/zk/server"
	"kstate/model"
)

// These tests cover the reads of Conn.Do against an in-process server (helpers_server_test.go).
// wantCodes takes one ZooKeeper result code for each operation of a call.

func TestReadsReturnDataStatAndSortedChildren(t *testing.T) {
	srv := newTestServer(t)
	srv.seed("/k/brokers/topics/b=B", "/k/brokers/topics/a=", "/k/brokers/topics/c")
	conn := srv.connect(Options{Servers: "zk:2181/k"})

	result := conn.Do(newCall(
		childrenOp("/brokers/topics"),
		existsOp("/brokers/topics/b"),
		getOp("/brokers/topics/a"),
		getOp("/brokers/topics/b"),
		getOp("/brokers/topics/c"),
		getOp("/nothing"),
		existsOp("/nothing"),
		getOp("/"),
	))

	wantCodes(t, result, "OK OK OK OK OK NONODE NONODE OK")

	topics := result.Ops[0]
	if want := []string{"a", "b", "c"}; !slices.Equal(topics.Children, want) {
		t.Errorf("got children %q, want %q", topics.Children, want)
	}
	if got := topics.Stat.NumChildren; got != 3 {
		t.Errorf("got NumChildren %d, want 3", got)
	}

	_, stored, _ := srv.store.Get("/k/brokers/topics/b")
	wantStat := model.Stat{
		Czxid: stored.Czxid, Mzxid: stored.Mzxid, Pzxid: stored.Pzxid,
		Ctime: stored.Ctime, Mtime: stored.Mtime,
		Version: stored.Version, CVersion: stored.CVersion, AVersion: stored.AVersion,
	}
	existsB := result.Ops[1]
	if existsB.Stat != wantStat {
		t.Errorf("exists of b: got %+v, want %+v", existsB.Stat, wantStat)
	}
	getB := result.Ops[3]
	if getB.Stat != wantStat {
		t.Errorf("get of b: got %+v, want %+v", getB.Stat, wantStat)
	}
	if string(getB.Data) != "B" {
		t.Errorf("get of b: got data %q, want B", getB.Data)
	}
}

// Kafka distinguishes null data from empty data, so both batched and single reads must do so too.
func TestNullDataIsNotEmptyData(t *testing.T) {
	const nullPath, emptyPath = "/brokers/topics/null", "/brokers/topics/empty"
	srv := newTestServer(t)
	srv.seed("/brokers/topics")
	conn := srv.connect(Options{Gate: Controller()})

	wantCodes(t, conn.Do(newCall(createNullOp(nullPath), createOp(emptyPath, ""))), "OK OK")

	if stored, _, _ := srv.store.Get(nullPath); stored != nil {
		t.Errorf("the server stored %#v, want null data", stored)
	}
	wantData := map[string][]byte{nullPath: nil, emptyPath: {}}
	calls := []*model.Call{
		newCall(getOp(nullPath), getOp(emptyPath)),
		newCall(getOp(nullPath)),
		newCall(getOp(emptyPath)),
	}
	for _, call := range calls {
		for i, got := range conn.Do(call).Ops {
			path := call.Ops[i].Path
			if !reflect.DeepEqual(got.Data, wantData[path]) {
				t.Errorf("%s in a call of %d reads: got %#v, want %#v", path, len(call.Ops), got.Data, wantData[path])
			}
		}
	}
}

func TestManyReadsAreBatched(t *testing.T) {
	const partitions = 5000
	srv := newTestServer(t)
	call := newCall()
	for i := range partitions {
		path := fmt.Sprintf("/brokers/topics/t/partitions/%d/state", i)
		srv.seed(fmt.Sprintf("%s=%d", path, i))
		call.Ops = append(call.Ops, getOp(path))
	}
	call.Ops = append(call.Ops, getOp("/missing"))
	conn := srv.connect(Options{})
	srv.takeRequests()

	result := conn.Do(call)

	for i, got := range result.Ops[:partitions] {
		if string(got.Data) != strconv.Itoa(i) || got.Stat.Czxid == 0 {
			t.Fatalf("partition %d: got %+v, want its number as data, and a Stat", i, got)
		}
	}
	if got := result.Ops[partitions].Code; got != model.CodeNoNode {
		t.Errorf("/missing: got %s, want NONODE", got)
	}
	if got := len(srv.takeRequests()); got > 20 {
		t.Errorf("got %d requests for %d reads, want at most 20", got, len(call.Ops))
	}
}

// ZooKeeper has multiRead only since 3.6. An older server rejects it and closes the connection, or
// just closes it. The client must find that out while it connects.
func TestOldServerIsReadOneByOne(t *testing.T) {
	tests := []struct {
		name    string
		verdict server.Verdict // for the operations that the server doesn't know
	}{
		{"server responds UNIMPLEMENTED", server.Verdict{Code: server.Unimplemented}},
		{"server closes the connection", server.Verdict{Cut: server.CutBefore}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			srv := newTestServer(t)
			srv.onRequest(func(req server.Request) server.Verdict {
				if req.Op == server.OpMultiRead || req.Op == server.OpAddWatch {
					return tt.verdict
				}
				return server.Verdict{}
			})
			call := newCall()
			for i := range 200 {
				srv.seed(fmt.Sprintf("/t/%d=%d", i, i))
				call.Ops = append(call.Ops, getOp(fmt.Sprintf("/t/%d", i)))
			}

			conn := srv.connect(Options{})

			if conn.State().MultiRead {
				t.Error("State().MultiRead is true, want false")
			}
			for i, got := range conn.Do(call).Ops {
				if string(got.Data) != strconv.Itoa(i) {
					t.Fatalf("/t/%d: got %+v, want the data %d", i, got, i)
				}
			}
		})
	}
}
