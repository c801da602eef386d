package audit

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/diagnose/rules"
	"kstate/model"
)

var servicesByObstacle = map[state.Obstacle]model.Service{state.Leaderless: model.ServiceOffline, state.LeaderRefuses: model.ServiceRefused}

func serviceOf(w state.Writable) model.Service {
	switch {
	case w.Verdict == state.Yes:
		return model.ServiceOK
	case w.Verdict == state.No:
		return cmp.Or(servicesByObstacle[w.Obstacle], model.ServiceNoAcksAll)
	case w.Missing != nil:
		return model.ServiceAssumed
	}
	return model.ServiceUnknown
}

// services summarizes which partitions can serve clients and which topics are in trouble, for
// model.Attention.Services.
func services(c *state.Cluster, findings []model.Finding) *model.Services {
	v, minISR, own := c.View(), c.MinISR(), ofOwnController(findings)
	all := &model.Services{Topics: map[string]model.TopicService{}}
	for t := range v.Topics() {
		if v.IsQueued(t.Name) || t.Unreadable != "" {
			all.Troubled = append(all.Troubled, t.Name)
			continue
		}
		var s model.TopicService
		for n, p := range t.Partitions() {
			tp := model.TP(t.Name, n)
			if _, special := own[tp]; p.Leadership == nil && !special && c.IsNew(tp) { // its finding says that it is in progress
				continue
			}
			if service := cmp.Or(own[tp], serviceOf(minISR.TakesWrites(v, tp, p))); service != model.ServiceOK {
				s.Partitions = append(s.Partitions, model.PartitionService{Partition: n, Service: service})
				s.Counts[service]++
				all.Counts[service]++
			}
			if p.IsUnderReplicated() {
				s.UnderReplicated++
				s.FewestInSync = min(len(p.ISR()), cmp.Or(s.FewestInSync, math.MaxInt))
			}
		}
		if s.Partitions != nil || s.UnderReplicated > 0 {
			all.Topics[t.Name] = s
		}
		if len(s.Partitions) > s.Counts[model.ServiceAssumed] || s.UnderReplicated > 0 {
			all.Troubled = append(all.Troubled, t.Name)
		}
	}
	rank(all)
	return all
}

// ofOwnController returns partition statuses that are known to kstate's own controller but not visible in the
// znodes. It covers partitions that the controller hasn't initialized. Either the controller missed that the
// partition already has a leader, or it is paused before the first election.
func ofOwnController(findings []model.Finding) map[model.TopicPartition]model.Service {
	own := map[model.TopicPartition]model.Service{}
	for i := range findings {
		f := &findings[i]
		if !f.Is(rules.PartitionNotInitialized) {
			continue
		}
		if s := f.About(); f.Because == string(rules.ControllerPaused) && f.Severity == model.SeverityInfo {
			own[model.TP(s.Topic, s.Partition)] = model.ServiceUnknown
		} else if f.OfFrame {
			own[model.TP(s.Topic, s.Partition)] = model.ServiceOffline
		}
	}
	return own
}

// rank sorts the topics in Services.Troubled by their worst kind of problem and sets each topic's Rank. It
// ignores how many partitions are affected, because that changes constantly during a recovery.
func rank(all *model.Services) {
	harms := make(map[string]int, len(all.Troubled))
	for _, name := range all.Troubled {
		s := all.Topics[name]
		harms[name] = slices.Index([]bool{s.Counts[model.ServiceOffline] > 0, s.Counts.Refusing() > 0, s.Counts[model.ServiceUnknown] > 0,
			s.FewestInSync == 1, s.UnderReplicated == 0, true}, true) // the fifth are unreadable, or being deleted
	}
	slices.SortFunc(all.Troubled, func(a, b string) int {
		return cmp.Or(harms[a]-harms[b], model.InternalLast(a, b), strings.Compare(a, b))
	})
	for i, name := range all.Troubled {
		s := all.Topics[name]
		s.Rank = i + 1
		all.Topics[name] = s
	}
}
