package model

import "testing"

func TestReadZnodes(t *testing.T) {
	answer := Result{Ops: []OpResult{{Data: []byte("x"), Stat: Stat{Version: 3}}, {Code: CodeNoNode}, {Code: CodeNoAuth}}}
	do := func(*Call) Result { return answer }
	z, err := ReadZnodes(do, "test", "/a", "/b", "/c")
	if err == nil || err.Error() != "get /c: ZooKeeper answered NOAUTH" {
		t.Errorf("error %v", err)
	}
	if string(z[0].Data) != "x" || z[0].Stat.Version != 3 || z[0].Err != "" || !z[1].Missing || z[1].Err != "" || z[2].Missing || z[2].Err != err.Error() {
		t.Errorf("%+v", z)
	}
	answer = Result{Code: CodeConnectionLoss}
	if z, err = ReadZnodes(do, "test", "/a"); err == nil || z[0].Missing || z[0].Err == "" {
		t.Errorf("without an answer: %+v, %v", z, err)
	}
	if z, err = ReadZnodes(func(*Call) Result { panic("called") }, "test"); err != nil || len(z) != 0 {
		t.Errorf("nothing to read: %+v, %v", z, err)
	}
}

func TestATopicThatBeginsWithADashIsNoFlag(t *testing.T) {
	for want, subject := range map[string]Subject{
		"partition x-0":                      PartitionAsSubject(TP("x", 0)),
		"partition --topic=-x --partition 0": PartitionAsSubject(TP("-x", 0)),
		"topic --topic=-x":                   {Kind: TopicSubject, Topic: "-x"},
	} {
		if got := subject.Arguments(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
