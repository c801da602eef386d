package ui

import (
	"fmt"
	"testing"
)

// BenchmarkHome100000 draws Home for 100,000 partitions on 30 brokers, of which three are down. A deletion waits for them.
func BenchmarkHome100000(b *testing.B) {
	const brokers = 30
	s := stageOf(func(s *stage) {
		for id := range int32(brokers) {
			s.start(id + 1)
		}
		for t := range int32(1000) {
			lists := make([][]int32, 100)
			for n := range int32(len(lists)) {
				lists[n] = []int32{(t+n)%brokers + 1, (t+n+1)%brokers + 1, (t+n+2)%brokers + 1}
			}
			s.topic(fmt.Sprintf("topic-%04d", t), lists...)
		}
	})
	defer s.engine.Close()
	s.kill(1).kill(2).kill(3).rest()
	f := s.deleteTopic("topic-0000").run(nil)
	for _, size := range [][2]int{{80, 24}, {120, 36}, {200, 50}} {
		b.Run(fmt.Sprintf("%dx%d", size[0], size[1]), func(b *testing.B) {
			screen := newScreen(f, size[0], size[1])
			b.ReportAllocs()
			for b.Loop() {
				next := *f
				screen.setFrame(&next)
				screen.draw()
			}
		})
	}
}
