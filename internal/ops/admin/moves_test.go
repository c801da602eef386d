package admin

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

// If a file of moves is invalid, the error must explain why.
func TestMovesThatAreNone(t *testing.T) {
	const one = `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1],"log_dirs":["any"]}]}`
	for in, want := range map[string]string{
		"":        "it is empty; an example: {",
		"{":       "it ends in the middle of the JSON",
		"[]":      "it contains a JSON array, not an object; an example: {",
		"x":       "invalid character 'x'",
		`{}`:      "\"version\" must be 1",
		one + one: "there is more text after the JSON object, which ends at byte",
		`{"version":1,"partitions":[{"topic":"t","partition":99999999999}]}`: "partitions.partition cannot be a JSON number 99999999999",
		`{"version":1,"partitions":[{"partition":0}]}`:                       "entry 1 has no topic",
		strings.Replace(one, "any", "/data", 1):                              "t-0: kstate cannot move replicas between log directories",
	} {
		if _, err := ReadReassignments(strings.NewReader(in)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", in, err, want)
		}
	}
	if list, err := ReadReassignments(strings.NewReader(one + "\n\n")); err != nil || len(list) != 1 || list[0].TopicPartition != model.TP("t", 0) {
		t.Errorf("%+v, %v", list, err)
	}
}

func TestHowFarMovesAre(t *testing.T) {
	v := state.ClusterOf(world("/brokers/topics/t", `{"partitions":{"0":[1,2,3],"1":[2,3]},"adding_replicas":{"0":[3]},"removing_replicas":{"0":[1]},"version":3}`).Snapshot()).View()
	if l := Moves(v); len(l) != 1 || l[0].String() != "t-0  replicas [1 2 3], adding [3], removing [1]" {
		t.Errorf("being reassigned: %v", l)
	}
	list, left := VerifyMoves(v, []model.PartitionReassignment{to("t", 0, 2, 3), to("t", 1, 2, 3), to("t", 2, 1), to("u", 0, 1)})
	var text []string
	for i := range list {
		text = append(text, list[i].String())
	}
	const want = "t-0  in progress: replicas [1 2 3], wanted [2 3]; t-1  done: replicas [2 3], wanted [2 3]; t-2  no such partition: replicas [], wanted [1]; u-0  not as asked for: replicas [3], wanted [1]"
	if got := strings.Join(text, "; "); got != want || left != 3 {
		t.Errorf("%d left: %s\nwant %s", left, got, want)
	}
}
