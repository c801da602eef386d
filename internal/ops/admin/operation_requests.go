package admin

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/source"
	"kstate/internal/kafka/client"
	"kstate/model"
)

// requested is Planned for a request. For a live cluster, it also checks that the brokers
// belong to the same cluster as the znodes, and adds the result to the plan.
func (a *Administrator) requested(p *Plan, err error) (*Operation, error) {
	ch, err := a.Planned(p, err)
	if err != nil || a.Conn == nil {
		return ch, err
	}
	ctx, cancel := context.WithTimeout(a.Ctx, a.Brokers.Timeout)
	defer cancel()
	id, err := a.Brokers.ClusterID(ctx)
	if err != nil {
		return nil, source.Unknown(err)
	}
	p.SameCluster(id, a.Brokers.Via)
	return ch, nil
}

// AskReassignment plans an AlterPartitionReassignments request.
func (a *Administrator) AskReassignment(targets []model.ReassignmentTarget) (*Operation, error) {
	ch, err := a.requested(a.Planner.AskReassignment(targets, a.Brokers.Via))
	if err != nil {
		return nil, err
	}
	var refused []client.ReassignResult
	ch.ask = func(ctx context.Context) (string, error) {
		results, err := a.Brokers.Reassign(ctx, targets, a.Brokers.Timeout)
		for _, r := range results {
			if r.Error != model.ErrNone {
				refused = append(refused, r)
			}
		}
		return fmt.Sprintf("%d of %d accepted", len(results)-len(refused), len(results)), err
	}
	ch.answer = func() *Progress {
		if len(refused) == 0 {
			return nil
		}
		first := &refused[0]
		end := &Progress{State: "partly", Result: Partly, Denied: refused,
			Text: fmt.Sprintf("%d of %d refused, the first one %s: %s %s", len(refused), len(targets), first.TopicPartition, first.Error, first.Message)}
		if len(refused) == len(targets) {
			end.State, end.Result = "refused", Refused
		}
		return end
	}
	return ch, nil
}

// AskElection plans an ElectLeaders request.
func (a *Administrator) AskElection(kind model.ElectionType, topic string, partitions []int32) (*Operation, error) {
	p, list, err := a.Planner.AskElection(kind, topic, partitions, a.Brokers.Via)
	ch, err := a.requested(p, err)
	if err != nil {
		return nil, err
	}
	var results []model.ElectionResult
	ch.ask = func(ctx context.Context) (_ string, err error) {
		results, err = a.Brokers.ElectLeaders(ctx, kind, list, a.Brokers.Timeout)
		return electedText(results), err
	}
	ch.answer = func() *Progress { return a.elected(kind, results) }
	return ch, nil
}

// elected is the controller's answer, with the leaders from ZooKeeper. The controller may
// answer REQUEST_TIMED_OUT although it has elected a leader, if its own metadata cache is
// late. In that case the state znode decides.
func (a *Administrator) elected(kind model.ElectionType, results []model.ElectionResult) *Progress {
	end := &Progress{State: "done", Result: Done}
	for i := range results {
		r := &results[i]
		o := ElectionOutcome{TopicPartition: r.TopicPartition, Leader: model.NoLeader, ISR: []int32{}}
		path := model.TopicPartitionStatePath(r.TopicPartition)
		if l, present, err := model.DecodePartitionState(path, a.look(path)); present && err == nil {
			o.Leader, o.ISR = l.Leader, l.ISR
		} else if r.Error == model.ErrNone {
			o.Why = "the controller says so; its state znode cannot be read, so the leader is not known"
		}
		if r.Error == model.ErrRequestTimedOut && a.ledAsWanted(kind, r.TopicPartition, o.Leader) {
			r.Error, o.Why = model.ErrNone, "the state znode says so; the controller did not answer in time"
		}
		if r.Error != model.ErrNone {
			o.Error, o.Why = r.Error.String(), r.Why
			end.State, end.Result = "partly", Partly
		}
		end.Leads = append(end.Leads, o)
	}
	if len(end.Leads) > 0 && !slices.ContainsFunc(end.Leads, func(o ElectionOutcome) bool { return o.Error == "" }) {
		end.State = "refused"
	}
	end.Text = electedText(results)
	return end
}

// look reads a znode's data. It returns nil if that fails.
func (a *Administrator) look(path string) []byte {
	z, _ := model.ReadZnodes(a.Conn.Do, "verify", path)
	return z[0].Data
}

// ledAsWanted reports whether the leader is what the election was supposed to achieve.
func (a *Administrator) ledAsWanted(kind model.ElectionType, tp model.TopicPartition, leader int32) bool {
	if kind == model.UncleanElection {
		return leader != model.NoLeader
	}
	path := model.TopicPath(tp.Topic)
	t, present, err := model.DecodeTopic(path, a.look(path))
	if !present || err != nil {
		return false
	}
	p, _ := t.Assignment(tp.Partition)
	return len(p.Replicas) > 0 && p.Replicas[0] == leader
}

// electedText summarizes the results of an election.
func electedText(results []model.ElectionResult) string {
	var failed []string
	for i := range results {
		if r := &results[i]; r.Error != model.ErrNone {
			failed = append(failed, r.TopicPartition.String()+" "+r.Error.String())
		}
	}
	text := fmt.Sprintf("%d of %d elected", len(results)-len(failed), len(results))
	if len(failed) > 0 {
		text += "; " + strings.Join(failed, ", ")
	}
	return text
}
