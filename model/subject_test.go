package model

import "testing"

func TestReadZnodes(t *testing.T) {
	respondWith := func(result Result) func(*Call) Result {
		return func(*Call) Result { return result }
	}

	t.Run("readable, missing and forbidden znodes", func(t *testing.T) {
		result := Result{Ops: []OpResult{
			{Data: []byte("x"), Stat: Stat{Version: 3}},
			{Code: CodeNoNode},
			{Code: CodeNoAuth},
		}}

		znodes, err := ReadZnodes(respondWith(result), "test", "/a", "/b", "/c")

		const wantErr = "get /c: ZooKeeper answered NOAUTH"
		if err == nil || err.Error() != wantErr {
			t.Errorf("got error %v, want %q", err, wantErr)
		}
		checkEqual(t, "data of /a", string(znodes[0].Data), "x")
		checkEqual(t, "version of /a", znodes[0].Stat.Version, 3)
		checkEqual(t, "error of /a", znodes[0].Err, "")
		checkEqual(t, "/b is missing", znodes[1].Missing, true)
		checkEqual(t, "error of /b", znodes[1].Err, "")
		checkEqual(t, "/c is missing", znodes[2].Missing, false)
		checkEqual(t, "error of /c", znodes[2].Err, wantErr)
	})

	t.Run("connection loss", func(t *testing.T) {
		znodes, err := ReadZnodes(respondWith(Result{Code: CodeConnectionLoss}), "test", "/a")

		if err == nil {
			t.Error("got no error, want one")
		}
		if got := znodes[0]; got.Missing || got.Err == "" {
			t.Errorf("got %+v, want a znode that is unreadable but not missing", got)
		}
	})

	t.Run("no paths", func(t *testing.T) {
		mustNotExecute := func(*Call) Result { panic("called") }

		znodes, err := ReadZnodes(mustNotExecute, "test")

		if err != nil || len(znodes) != 0 {
			t.Errorf("got %+v, %v; want no znodes and no error", znodes, err)
		}
	})
}
