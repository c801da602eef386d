package admin

import (
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/model"
)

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
