package zkwatch

import (
	"strings"
	"testing"

	"kstate/model"
)

// This file has shorthands for building a model.Call and for checking its result:
//
//	result := conn.Do(newCall(getOp("/a"), watched(existsOp("/missing"))))
//	wantCodes(t, result, "OK NONODE")

func newCall(ops ...model.Op) *model.Call { return &model.Call{Purpose: "test", Ops: ops} }

// fencedCall returns a call whose writes apply only while /controller_epoch has the given znode version.
func fencedCall(epochVersion int32, ops ...model.Op) *model.Call {
	return &model.Call{Purpose: "test", Ops: ops, Fenced: true, Epoch: epochVersion}
}

// atomicCall returns a call whose operations form one transaction.
func atomicCall(ops ...model.Op) *model.Call {
	return &model.Call{Purpose: "test", Ops: ops, Atomic: true}
}

// anyVersion makes a set or delete unconditional.
const anyVersion = model.AnyVersion

func getOp(path string) model.Op      { return model.Op{Kind: model.OpGet, Path: path} }
func existsOp(path string) model.Op   { return model.Op{Kind: model.OpExists, Path: path} }
func childrenOp(path string) model.Op { return model.Op{Kind: model.OpChildren, Path: path} }

func createOp(path, data string) model.Op {
	return model.Op{Kind: model.OpCreate, Path: path, Data: []byte(data)}
}

// createNullOp creates a znode with null data, which is not the same as empty data.
func createNullOp(path string) model.Op { return model.Op{Kind: model.OpCreate, Path: path} }

func setOp(path, data string, version int32) model.Op {
	return model.Op{Kind: model.OpSet, Path: path, Data: []byte(data), Version: version}
}

func deleteOp(path string, version int32) model.Op {
	return model.Op{Kind: model.OpDelete, Path: path, Version: version}
}

func watched(op model.Op) model.Op {
	op.Watch = true
	return op
}

func ephemeral(op model.Op) model.Op {
	op.Ephemeral = true
	return op
}

func sequential(op model.Op) model.Op {
	op.Sequential = true
	return op
}

// wantCodes stops the test unless the operations of a call ended with the codes in want, which are
// separated by spaces. If the epoch check of a fenced write failed, the check's code comes first,
// as in "BADVERSION/RUNTIMEINCONSISTENCY".
func wantCodes(t testing.TB, result model.Result, want string) {
	t.Helper()
	var codes []string
	for _, op := range result.Ops {
		code := op.Code.String()
		if op.Check != model.CodeOK {
			code = op.Check.String() + "/" + code
		}
		codes = append(codes, code)
	}

	if got := strings.Join(codes, " "); got != want {
		t.Fatalf("got codes %s, want %s", got, want)
	}
}

// An opCase is an operation and the codes with which it must end.
type opCase struct {
	op        model.Op
	want      model.Code
	wantCheck model.Code // of the epoch check that precedes a fenced write
}

func opsOf(cases []opCase) []model.Op {
	var ops []model.Op
	for _, c := range cases {
		ops = append(ops, c.op)
	}
	return ops
}

// wantOpCodes stops the test unless result has the codes of the cases.
func wantOpCodes(t testing.TB, result model.Result, cases []opCase) {
	t.Helper()
	if len(result.Ops) != len(cases) {
		t.Fatalf("got %d results, want %d", len(result.Ops), len(cases))
	}
	for i, c := range cases {
		if got := result.Ops[i]; got.Code != c.want || got.Check != c.wantCheck {
			t.Fatalf("%v %s: got %v after the check %v, want %v after %v",
				c.op.Kind, c.op.Path, got.Code, got.Check, c.want, c.wantCheck)
		}
	}
}

// wantCallSucceeds checks that a call with one operation neither hangs nor fails.
func wantCallSucceeds(t *testing.T, conn *Conn, call *model.Call) {
	t.Helper()
	var result model.Result
	mustFinish(t, "the call", func() { result = conn.Do(call) })
	wantCodes(t, result, "OK")
}
