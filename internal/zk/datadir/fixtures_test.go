package datadir

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"

	"kstate/internal/zk/znodes"
)

// Each folder in testdata has a data directory of a real ZooKeeper, and a JSON file with what
// ZooKeeper's own classes read from it. This package must read the same transactions and trees.
func TestFixturesReadAsInZooKeeper(t *testing.T) {
	files, _ := filepath.Glob("testdata/*/expected.json.gz")
	if len(files) != 10 {
		t.Fatalf("got fixtures %q, want 10", files)
	}
	for _, file := range files {
		name := filepath.Base(filepath.Dir(file))
		t.Run(name, func(t *testing.T) {
			var want expectedJSON
			if err := json.Unmarshal(gunzip(t, file), &want); err != nil {
				t.Fatal(err)
			}

			d := mustOpen(t, unpackData(t, name))

			checkTransactions(t, d, want.Transactions)
			checkTree(t, d, d.Last.Zxid, want.Tree)
			for _, state := range want.States {
				checkTree(t, d, parseHex(t, state.Zxid), state.Tree)
			}
		})
	}
}

// expectedJSON is the content of an expected.json.gz. Zxids and session IDs are hexadecimal strings.
type expectedJSON struct {
	Transactions []jsonObject `json:"transactions"`
	Tree         []znodeJSON  `json:"tree"` // at the end
	States       []struct {
		Zxid string      `json:"zxid"`
		Tree []znodeJSON `json:"tree"`
	} `json:"states"`
}

// A jsonObject is an object as encoding/json decodes it, so its numbers are float64.
type jsonObject = map[string]any

type znodeJSON struct {
	Path           string   `json:"path"`
	DataLength     int      `json:"dataLength"`
	Version        int32    `json:"version"`
	AVersion       int32    `json:"aversion"`
	StoredOwner    string   `json:"storedOwner"`
	StoredCversion int32    `json:"storedCversion"`
	Czxid          string   `json:"czxid"`
	Mzxid          string   `json:"mzxid"`
	Pzxid          string   `json:"pzxid"`
	Ctime          int64    `json:"ctime"`
	Mtime          int64    `json:"mtime"`
	ACL            []string `json:"acl"`
}

func checkTransactions(t *testing.T, d *Dir, want []jsonObject) {
	t.Helper()
	txns, _ := replayAll(t, d)
	if len(txns) != len(want) {
		t.Fatalf("got %d transactions, want %d", len(txns), len(want))
	}
	for i, txn := range txns {
		removeUncomparedFields(want[i])
		if got := txnToJSON(txn); !reflect.DeepEqual(got, want[i]) {
			t.Errorf("transaction %d:\n got %v\nwant %v", i, got, want[i])
		}
	}
}

// removeUncomparedFields removes the fields that txnToJSON omits, also from the operations of a multi.
func removeUncomparedFields(txn jsonObject) {
	for _, name := range []string{"acl", "data", "dataSha256", "ephemeral", "paths"} {
		delete(txn, name)
	}
	ops, _ := txn["ops"].([]any)
	for _, op := range ops {
		removeUncomparedFields(op.(jsonObject))
	}
}

func txnToJSON(txn *Txn) jsonObject {
	object := jsonObject{
		"zxid":    formatHex(txn.Zxid),
		"time":    float64(txn.Time),
		"session": formatHex(txn.Session),
		"cxid":    float64(txn.Cxid),
		"type":    txn.Type.String(),
	}
	switch {
	case txn.Type == CreateSession:
		object["timeout"] = float64(txn.Timeout)
	case txn.Type == Refused:
		object["error"] = float64(txn.Code)
	case txn.Type == Multi:
		ops := []any{}
		for _, op := range txn.Ops {
			opObject := jsonObject{"type": op.Type.String()}
			addOpFields(opObject, op)
			ops = append(ops, opObject)
		}
		object["ops"] = ops
		object["failed"] = txn.Failed
	case len(txn.Ops) == 1:
		addOpFields(object, txn.Ops[0])
	}
	return object
}

func addOpFields(object jsonObject, op Op) {
	if op.Type == Refused {
		object["error"] = float64(op.Code)
		return
	}

	object["path"] = op.Path
	switch op.Type {
	case Create, Create2, CreateContainer, CreateTTL:
		object["dataLength"] = float64(dataLength(op.Data))
		object["parentCversion"] = float64(op.Version)
		if op.Type == CreateTTL {
			object["ttl"] = float64(op.TTL)
		}
	case SetData, Reconfig:
		object["dataLength"] = float64(dataLength(op.Data))
		object["version"] = float64(op.Version)
	case SetACL, Check:
		object["version"] = float64(op.Version)
	}
}

// checkTree compares the tree at zxid with want, and reports the first difference.
func checkTree(t *testing.T, d *Dir, zxid int64, want []znodeJSON) {
	t.Helper()
	state, _, err := d.At(zxid)
	if err != nil {
		t.Errorf("At(%#x): %v", zxid, err)
		return
	}
	got := normalizeTree(treeToJSON(state))
	want = normalizeTree(want)

	if len(got) != len(want) {
		t.Errorf("tree at %#x: got %d znodes, want %d", zxid, len(got), len(want))
		return
	}
	for i := range want {
		if !reflect.DeepEqual(got[i], want[i]) {
			t.Errorf("tree at %#x:\n got %+v\nwant %+v", zxid, got[i], want[i])
			return
		}
	}
}

// normalizeTree removes ZooKeeper's built-in znodes and sorts the rest by path.
func normalizeTree(tree []znodeJSON) []znodeJSON {
	tree = slices.DeleteFunc(tree, func(z znodeJSON) bool { return strings.HasPrefix(z.Path, "/zookeeper") })
	slices.SortFunc(tree, func(a, b znodeJSON) int { return strings.Compare(a.Path, b.Path) })
	return tree
}

func treeToJSON(state *State) []znodeJSON {
	var tree []znodeJSON
	state.Tree.Walk("/", func(path string, node *znodes.Node) bool {
		var acl []string
		for _, entry := range node.ACL.Entries {
			acl = append(acl, fmt.Sprintf("%s:%s:%d", entry.Scheme, entry.ID, entry.Perms))
		}
		tree = append(tree, znodeJSON{
			Path:           path,
			DataLength:     dataLength(node.Data),
			Version:        node.Version,
			AVersion:       node.AVersion,
			StoredOwner:    formatHex(node.Owner),
			StoredCversion: node.Created,
			Czxid:          formatHex(node.Czxid),
			Mzxid:          formatHex(node.Mzxid),
			Pzxid:          formatHex(node.Pzxid),
			Ctime:          node.Ctime,
			Mtime:          node.Mtime,
			ACL:            acl,
		})
		return true
	})
	return tree
}

// dataLength returns the length of data, or -1 for null data.
func dataLength(data []byte) int {
	if data == nil {
		return -1
	}
	return len(data)
}

func formatHex(n int64) string { return fmt.Sprintf("0x%x", uint64(n)) }

func parseHex(t testing.TB, text string) int64 {
	t.Helper()
	n, err := strconv.ParseUint(strings.TrimPrefix(text, "0x"), 16, 64)
	if err != nil {
		t.Fatal(err)
	}
	return int64(n)
}
