package state

import (
	"slices"
	"testing"

	"kstate/internal/zk/znodes"
	"kstate/model"
)

func TestALabIsNoClusterInAFile(t *testing.T) {
	tree := znodes.New()
	var file File
	for _, chroot := range []string{"/kafka", model.LabChrootPrefix + "abc"} {
		for _, path := range []string{chroot, chroot + "/brokers", chroot + model.BrokerIDsPath} {
			tree.Apply(&model.Znode{Path: path})
			file.Znodes = append(file.Znodes, Znode{Path: path})
		}
	}
	want := []string{"/kafka"}
	if got := FindChroots(&tree); !slices.Equal(got, want) {
		t.Errorf("the tree has clusters at %v, want %v", got, want)
	}
	if got := file.Chroots(); !slices.Equal(got, want) {
		t.Errorf("the file has clusters at %v, want %v", got, want)
	}
}
