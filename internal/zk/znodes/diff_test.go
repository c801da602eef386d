package znodes

import (
	"testing"

	"kstate/model"
	"kstate/model/znode"
)

// watchedTree returns a tree in which broker 1 registered at zxid 10, and a deletion request came or went at zxid 20.
func watchedTree() *Tree {
	tree := new(New())
	for _, z := range []model.Znode{
		{Path: znode.BrokerIDsPath, Stat: model.Stat{Pzxid: 10}},
		{Path: znode.BrokerIDPath(1), Stat: model.Stat{Czxid: 10}},
		{Path: znode.DeleteTopicsPath, Stat: model.Stat{Pzxid: 20}},
		{Path: znode.DeleteTopicPath("t"), Stat: model.Stat{Czxid: 20}},
	} {
		tree.ApplyWatched(&z, false)
	}
	return tree
}

// Otherwise the broker would seem to have been down when the request was removed.
func TestWatchedDepartureIsNotDatedBeforeAnEarlierRequest(t *testing.T) {
	for _, inOrder := range []bool{true, false} {
		tree := watchedTree()

		tree.ApplyWatched(&model.Znode{Path: znode.BrokerIDPath(1), Missing: true}, inOrder)

		if got := tree.Find(znode.BrokerIDsPath).Pzxid; got < 20 {
			t.Errorf("with inOrder=%t: got the Pzxid %d, want at least 20", inOrder, got)
		}
	}
}

// Otherwise the zxid that created the request would be taken for that of its removal.
func TestWatchedRemovalOfRequestHasNoZxid(t *testing.T) {
	tree := watchedTree()

	tree.ApplyWatched(&model.Znode{Path: znode.DeleteTopicPath("t"), Missing: true}, true)

	if got := tree.Find(znode.DeleteTopicsPath).Pzxid; got != 0 {
		t.Errorf("got the Pzxid %d, want 0", got)
	}
}

func TestTreesAreEqualIfTheirZnodesAre(t *testing.T) {
	const path = "/brokers/ids/1"
	tests := []struct {
		name      string
		change    func(*Tree)
		wantEqual bool
	}{
		{"copied without a change", func(t *Tree) { t.Edit(path) }, true},
		{"other data", func(t *Tree) { t.Edit(path).Data = []byte("x") }, false},
		{"other ACL", func(t *Tree) { t.Edit(path).ACL = &ACL{Open: true} }, false},
		{"one more znode", func(t *Tree) { t.Make(path + "/x") }, false},
		{"another name", func(t *Tree) {
			renamed := *t.Find(path)
			t.Remove(path)
			t.Add(path+"0", &renamed)
		}, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			original := watchedTree()
			fork := original.Fork()
			tt.change(&fork)

			if got := fork.Find("/").Equal(original.Find("/")); got != tt.wantEqual {
				t.Errorf("got %v, want %v", got, tt.wantEqual)
			}
		})
	}
}
