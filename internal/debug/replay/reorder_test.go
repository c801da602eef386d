package replay

import (
	"testing"

	"kstate/internal/zk/znodes"
	"kstate/model"
	"kstate/model/frame"
	"kstate/model/history"
	"kstate/model/znode"
)

// Moving a leader by reordering the replicas takes two writes: the assignment, and then the partition's
// state. The history must show them as one episode.
func TestReplicaReorderIsOneEpisode(t *testing.T) {
	assignment := func(replicas string) model.Znode {
		data := `{"version":1,"partitions":{"0":[` + replicas + `]}}`
		return model.Znode{Path: znode.TopicPath("t"), Data: []byte(data)}
	}
	ledBy := func(leader string) model.Znode {
		data := `{"controller_epoch":1,"leader":` + leader + `,"version":1,"leader_epoch":1,"isr":[1,2]}`
		return model.Znode{Path: znode.TopicPartitionStatePath(model.TP("t", 0)), Data: []byte(data)}
	}
	initial := []model.Znode{assignment("1,2"), ledBy("1")}
	writes := []model.Znode{assignment("2,1"), ledBy("2")}

	loaded, err := sourceOfWrites(initial, writes).Load(Span{}, 1<<20, func(*Entry) bool { return false })
	if err != nil {
		t.Fatal(err)
	}

	episodes := loaded.Frame.History.Episodes
	if episodes.Len() != 1 {
		t.Fatalf("got %d episodes, want 1", episodes.Len())
	}
	const want = "replicas of 1 topic reordered: 1 leader moved"
	if got := episodes.At(0).Input.String(); got != want {
		t.Errorf("got the episode %q, want %q", got, want)
	}
}

// sourceOfWrites returns a Source that starts from the initial znodes and plays the writes two seconds apart.
func sourceOfWrites(initial, writes []model.Znode) *Source {
	play := func(p *Player) error {
		tree := znodes.New()
		for _, node := range initial {
			tree.Apply(&node)
		}
		const startMillis, inferSteps = 1, true
		playback := p.BeginZnodes(tree, startMillis, inferSteps)
		defer playback.Close()

		for i, node := range writes {
			zxid := int64(i + 1)
			record := history.Record{At: 2000 * zxid, Input: &history.Written{Paths: []string{node.Path}}}
			playback.Write(record, zxid, []model.Znode{node})
		}
		return nil
	}
	return &Source{Mode: frame.TraceMode, Play: play}
}
