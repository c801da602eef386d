package panes

import (
	"testing"

	"kstate/model"
	"kstate/ui/internal/sample"
)

// offlineBlock is about two partitions that have been offline for eight seconds.
func offlineBlock() *ConcernBlock {
	concern := &model.Concern{
		Severity: model.SeverityError, Since: sample.Now - 8000, Count: 2,
		Headline: "2 are offline", Text: "2 are offline: their only in-sync replica is on broker 2", First: "clicks-1 is offline",
		Partitions: []model.TopicPartition{model.TP("clicks", 1), model.TP("orders", 1)},
		Fix:        []model.Fix{{Remedy: model.Remedy{Do: "start broker 2"}}},
	}
	f := sample.OfflineFrame()
	f.Attention = &model.Attention{}
	return &ConcernBlock{Concern: concern, Frame: f, TopicSuffixes: TopicSuffixCache{}, Width: 44, Focused: true}
}

func TestConcernHead(t *testing.T) {
	for _, c := range []struct {
		what   string
		change func(*ConcernBlock)
		want   string
	}{
		{"wide", func(b *ConcernBlock) { b.Width = 70 }, " ✗ 2 are offline: their only in-sync replica is on broker 2         8s"},
		{"several topics", func(*ConcernBlock) {}, " ✗ 2 are offline in 2 topics              8s"},
		{"one topic", func(b *ConcernBlock) { b.Partitions[0] = model.TP("orders", 0) }, " ✗ 2 are offline in orders                8s"},
		{"no partitions", func(b *ConcernBlock) { b.Partitions = nil }, " ✗ 2 are offline: their only in-syn…      8s"},
		{"found at the start", func(b *ConcernBlock) { b.Earlier = true }, " ✗ 2 are offline in 2 topics"},
	} {
		b := offlineBlock()
		c.change(b)
		checkPicture(t, c.what, pictureOfLines(b.Head()), c.want)
	}
}

func TestConcernKeepsItsFixInALowPane(t *testing.T) {
	checkPicture(t, "ten rows", pictureOfLines(offlineBlock().SelectedLines(10)), `
 ✗ 2 are offline: their only in-sync      8s
   replica is on broker 2
   clicks-1 is offline
   f start broker 2  not tested`)
	checkPicture(t, "two rows", pictureOfLines(offlineBlock().SelectedLines(2)), `
 ✗ 2 are offline: their only in-sync…     8s
   f start broker 2  not tested`)
}
