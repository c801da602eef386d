package journal

import (
	"bytes"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"sync"
	"testing"
	"time"

	"kstate/internal/testkit/system"
	"kstate/model"
)

// disk is a sink in memory that can be full or slow.
type disk struct {
	mu     sync.Mutex
	blocks [][]byte
	full   bool
	hold   chan struct{} // if set, Append waits until it is closed
	begun  chan struct{} // gets a value when an Append begins
}

func (d *disk) Append(b []byte) error {
	d.mu.Lock()
	hold := d.hold
	d.mu.Unlock()
	select {
	case d.begun <- struct{}{}:
	default:
	}
	if hold != nil {
		<-hold
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.full {
		return errors.New("no space left on device")
	}
	d.blocks = append(d.blocks, bytes.Clone(b))
	return nil
}
func (d *disk) Sync() error         { return nil }
func (d *disk) Rotate(Header) error { return nil }
func (d *disk) Size() int64         { return 0 }
func (d *disk) Close() error        { return nil }
func (d *disk) set(full bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.full = full
}

func (d *disk) path(t *testing.T, h Header) string {
	t.Helper()
	d.mu.Lock()
	defer d.mu.Unlock()
	path := filepath.Join(t.TempDir(), "j")
	if err := os.WriteFile(path, slices.Concat(append([][]byte{headerBlock(h)}, d.blocks...)...), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func create(t *testing.T, opt Options) *Writer {
	t.Helper()
	opt.flushAfter = 5 * time.Millisecond
	opt.Header.Mode, opt.Header.Kstate = model.LabMode, "test"
	w, err := Create(opt)
	if err != nil {
		t.Fatal(err)
	}
	return w
}

func fired(i int) model.TimedInput {
	return model.TimedInput{At: int64(i), Of: &model.WatchFired{Path: fmt.Sprintf("/brokers/topics/t%d", i), Kind: model.NodeDataChanged}}
}

// everything writes a record of each kind, with large calls and unusual data.
func everything(w *Writer) (call *model.Call, result model.Result) {
	call = &model.Call{Purpose: "get_state", Fenced: true, Epoch: 3}
	result.At = 7
	for i := range 2500 {
		call.Ops = append(call.Ops, model.Op{Kind: model.OpGet, Path: fmt.Sprintf("/brokers/topics/t/partitions/%d/state", i), Watch: i%2 == 0})
		result.Ops = append(result.Ops, model.OpResult{Data: []byte(fmt.Sprintf(`{"leader":%d}`, i)), Stat: model.Stat{Czxid: int64(i), Version: 4, Pzxid: 9}})
	}
	result.Ops[1] = model.OpResult{Code: model.CodeNoNode}
	result.Ops[2] = model.OpResult{Data: []byte{0xff, 0, '"'}, Check: model.CodeBadVersion}
	result.Ops[3] = model.OpResult{Data: []byte{}, Children: []string{}}
	result.Ops[4] = model.OpResult{Data: []byte("tab\t\"quote\" ü \x01"), Children: []string{"a", "b"}, Code: -777}
	w.Input(fired(1))
	n := w.Step(5, 2, 0, call)
	w.Input(fired(2))
	w.Settled(n, call, result)
	for p := range int32(3) {
		w.Taken(8, 2, 0, &model.MoveReplica{Replica: model.Replica{TopicPartition: model.TP("t", p), Broker: 1}, From: model.NewReplica, To: model.OnlineReplica, Reason: "why"})
	}
	w.Taken(8, 2, 0, &model.MovePartition{TopicPartition: model.TP("u", 1), From: model.NewPartition, To: model.OnlinePartition})
	send := &model.Send{Broker: 4, Request: &model.StopReplicaRequest{Entries: []model.StopReplicaEntry{{TopicPartition: model.TP("t", 1), Delete: true}}}}
	n = w.Step(9, 2, 0, send)
	w.Settled(n, send, model.Result{At: 10})
	w.Input(model.TimedInput{At: 11, Of: &model.Responded{Broker: 4, Request: send.Request, Response: model.ControlResponse{Partitions: []model.PartitionError{
		{TopicPartition: model.TP("t", 1)}, {TopicPartition: model.TP("t", 0)}, {TopicPartition: model.TP("t", 2), Error: 3}}}}})
	w.Input(model.TimedInput{At: 12, Of: &model.Asked{ID: 1<<63 | 5, From: "me", Request: &model.CreateTopics{Topics: []model.NewTopic{{Topic: "x", Assignment: map[int32][]int32{3: {1, 2}}, Config: map[string]string{"a": "b"}}}}}})
	w.Seen(model.Record{At: 12, Inferred: true, Step: &model.MovePartition{TopicPartition: model.TP("t", 0), From: model.NewPartition, To: model.OnlinePartition}})
	w.Command(13, model.DeleteTopic{Topic: "t"})
	w.Notice(13, model.Warn, "mind")
	w.Engine(14, []byte(`{"ID":7}`))
	return call, result
}

func TestRecordsAreReadAsTheyWereWritten(t *testing.T) {
	path := filepath.Join(t.TempDir(), "j")
	w := create(t, Options{Path: path})
	call, result := everything(w)
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	if st, err := os.Stat(path); err != nil || !system.IsPrivate(st.Mode()) {
		t.Error(st.Mode(), err)
	}
	got, err := readAll(t, path, false)
	if err != nil {
		t.Fatal(err)
	}
	var kinds []string
	for _, r := range got {
		kinds = append(kinds, fmt.Sprint(r.N, "-", r.To, ":", r.Kind))
	}
	if want := "[1-1:1 2-2:2 3-3:1 4-4:3 5-7:2 8-8:2 9-10:2 11-11:1 12-12:1 13-13:2 14-14:4 15-15:5 16-16:7]"; fmt.Sprint(kinds) != want {
		t.Fatalf("%v, want %v", kinds, want)
	}
	if err := got[1].Matches(call, 0); err != nil || got[1].Settled || got[1].Event != 2 {
		t.Error(err, got[1].Settled)
	}
	if !reflect.DeepEqual(got[3].Result, result) {
		t.Errorf("%+v, want %+v", got[3].Result.Ops[:6], result.Ops[:6])
	}
	if r := got[4]; r.Moves != 3 || r.Subjects[2] != "t-2@1" || r.Text != "why" || !r.Settled {
		t.Errorf("%+v", r)
	}
	if !got[9].Inferred || got[5].Inferred {
		t.Error("what is inferred is not told from what was seen")
	}
	in := got[7].Input.(*model.Responded)
	if got[7].Of != 9 || len(in.Response.Partitions) != 3 || in.Response.Partitions[1] != (model.PartitionError{TopicPartition: model.TP("t", 0)}) || in.Response.Partitions[2].Error != 3 {
		t.Errorf("%d %+v", got[7].Of, in)
	}
	ask := got[8].Input.(*model.Asked)
	if a, ok := ask.Request.(*model.CreateTopics); !ok || ask.ID != 1<<63|5 || !slices.Equal(a.Topics[0].Assignment[3], []int32{1, 2}) || a.Topics[0].Config["a"] != "b" {
		t.Errorf("%+v", ask)
	}
}

func TestSecretsAreMasked(t *testing.T) {
	for path, want := range map[string]string{
		"/config/users/alice":       `{"version":1,"config":{"SCRAM-SHA-256":"/masked/","producer_byte_rate":"1"}}`,
		"/delegation_token/tokens/": masked,
		"/somewhere":                masked,
		"/config/brokers/1":         `{"version":1,"config":{"listener.name.x.ssl.keystore.password":"/masked/","log.cleaner.threads":"2","metrics.datadog.apikey":"/masked/"}}`,
		"/config/topics/t":          `{"version":1,"config":{"retention.ms":"5"}}`,
		"/brokers/ids/1":            `{"host":"h","secret":"x"}`,
	} {
		in := map[string]string{"/config/users/alice": `{"version":1,"config":{"SCRAM-SHA-256":"salt=a,stored_key=b","producer_byte_rate":"1"}}`,
			"/config/brokers/1": `{"version":1,"config":{"listener.name.x.ssl.keystore.password":"hunter2","log.cleaner.threads":"2","metrics.datadog.apikey":"hunter2"}}`,
			"/config/topics/t":  want, "/brokers/ids/1": want}[path]
		if in == "" {
			in = "hunter2"
		}
		if got := maskData(path, []byte(in)); string(got) != want {
			t.Errorf("%s: %s, want %s", path, got, want)
		}
	}
	type credential struct {
		User   string
		Salt   []byte
		Rounds int
	}
	got := encodeMasked(map[string]any{"Users": []credential{{"u", []byte("hunter2"), 4096}}, "Entries": []map[string]any{{"Name": "sasl.jaas.config", "Value": "hunter2"}}})
	if want := `{"Entries":[{"Name":"sasl.jaas.config","Value":"/masked/"}],"Users":[{"Rounds":4096,"Salt":"/masked/","User":"u"}]}`; string(got) != want {
		t.Errorf("%s, want %s", got, want)
	}
	if got := MaskSettings(map[string]string{"zookeeper.ssl.keystore.password": "x", "num.partitions": "1"}); got["zookeeper.ssl.keystore.password"] != masked || got["num.partitions"] != "1" {
		t.Error(got)
	}
}

// The reader must know every type of input and request.
func TestEveryInputIsKnown(t *testing.T) {
	for file, known := range map[string]struct {
		method string
		types  map[string]reflect.Type
	}{"input.go": {"String", inputTypes}, "admin_request.go": {"RequestName", requestTypes}} {
		f, err := parser.ParseFile(token.NewFileSet(), filepath.Join("..", "..", "..", "model", file), nil, 0)
		if err != nil {
			t.Fatal(err)
		}
		found := 0
		for _, d := range f.Decls {
			fn, ok := d.(*ast.FuncDecl)
			if !ok || fn.Name.Name != known.method || fn.Recv == nil {
				continue
			}
			star, ok := fn.Recv.List[0].Type.(*ast.StarExpr)
			if !ok {
				continue
			}
			found++
			name := star.X.(*ast.Ident).Name
			has := false
			for _, k := range known.types {
				has = has || k.Name() == name
			}
			if !has {
				t.Errorf("model.%s is not in the tables of decode_input.go: a recording that has it could not be read", name)
			}
		}
		if found != len(known.types) {
			t.Errorf("%s has %d types, the table %d", file, found, len(known.types))
		}
	}
}
