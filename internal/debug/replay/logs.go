package replay

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"kstate/internal/debug/kafkalog"
	"kstate/internal/userfile"
	"kstate/model"
)

// Logs reads the logs of brokers, and merges them by time. zone is for times that show none. say gets
// what was skipped or guessed, where that is no reason for doubt. If topic is not empty, what happens to
// other topics may be left out.
func Logs(ctx context.Context, logs []userfile.Source, topic string, zone *time.Location, say func(string)) (*Source, error) {
	log, err := kafkalog.Read(ctx, logs, kafkalog.Options{Zone: zone, Matters: matters, About: topic})
	if err != nil {
		return nil, err
	}
	for _, note := range log.Notes {
		say(note)
	}
	s := &Source{Name: logs[0].Name, Mode: model.TraceMode}
	if len(logs) > 1 {
		s.Name = model.Plural(len(logs), "log") + " of Kafka"
	}
	var once sync.Once
	s.Play = func(p *Player) error {
		k := &kafka{partialCluster: newPartialCluster(), p: p, unreached: map[link]int64{}, cutOff: map[string]bool{},
			authors: map[string]*author{}, deleted: map[string]bool{}, isrOnly: map[model.TopicPartition]*model.LeaderIsrAndControllerEpoch{}}
		p.stage, p.remark = k, strings.Join(log.Notes, "; ")
		copies, err := log.Play(ctx, func(l *kafkalog.Line) error { k.read(l); return p.err }, func(d kafkalog.Doubt) {
			if p.to == 0 || d.At <= p.to {
				p.Doubt(string(d.Kind), d.Text)
			}
		})
		if copies > 0 {
			once.Do(func() { say("skipped (duplicate): " + model.Plural(copies, "line")) })
		}
		if k.settleProposal(); err == nil && p.count == 0 && p.err == nil {
			return fmt.Errorf("%s: no line says what a controller did; give the state-change.log and controller.log of all brokers", s.Name)
		}
		if err == nil {
			k.reportUnreached()
		}
		return err
	}
	return s, nil
}

// matters is false for a line that kafka.read would do nothing with.
func matters(level model.Level, text string) bool {
	if bare := strings.TrimPrefix(text, "["); level >= model.Warn || strings.HasPrefix(bare, "Controller ") || strings.HasPrefix(bare, "Partition ") {
		return true
	}
	return lineRules.mention(text) || sessionRules.mention(text)
}
