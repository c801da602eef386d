package drill

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"sync"
)

// question is a command line without the cluster's address.
type question string

const (
	audit     question = "audit --json"
	auditText question = "audit" // only for the diary
	check     question = "check"
)

func whyTopic(name string) question { return question("why topic " + name) }

// look is the truth at one time, and what kstate said then.
type look struct {
	tree   zkState
	writes writeOutcomes
	said   map[question]answer
	audit  report
	// alarms are errors and warnings. past are those about harm that is done, and that may really have happened.
	alarms, past []finding
}

func (l *look) healthy() bool {
	code := l.said[audit].code
	return code == exitOK || code == exitFound && len(l.alarms) == 0 && len(l.past) > 0
}

// look asks audit and more. The answers count once the cluster is the same before and after them.
func (r *round) look(more ...question) (l *look) {
	waitUntil(r.t, "the cluster holds still while kstate is asked", func() bool {
		l = &look{tree: r.settle()}
		l.writes = r.writeAll(l.tree)
		l.said = r.askAll(append(more, audit))
		err := json.Unmarshal([]byte(l.said[audit].out), &l.audit)
		r.expect(WellFormed, err == nil && (l.audit.Code == "" || l.audit.Problems != nil), "audit --json: %v: %v", err, l.said[audit])
		return maps.Equal(l.writes, r.writeAll(l.tree)) && l.tree.equal(r.readState()) && !slices.ContainsFunc(l.audit.Problems, r.wasOnlySlow)
	})
	for _, f := range l.audit.Problems {
		switch about := f.partitions(); {
		case f.Severity == "info":
		case f.Past && len(about) > 0 && every(about, r.mayHaveLostData.has):
			l.past = append(l.past, f)
		default:
			l.alarms = append(l.alarms, f)
		}
	}
	r.logf("controller %d, registered %v, deleting %v", l.tree.controller, l.tree.live, l.tree.deleting)
	for _, tp := range sortedPartitions(l.writes) {
		r.logf("  %v %+v: writes are %v", tp, l.tree.partitions[tp], l.writes[tp])
	}
	return l
}

// wasOnlySlow tells whether a busy machine has made a broker miss kstate's timeout.
func (r *round) wasOnlySlow(f finding) bool {
	return f.Kind == "broker-not-answering" && f.Broker != nil && r.isResponsive(*f.Broker)
}

func (r *round) askAll(questions []question) map[question]answer {
	said := map[question]answer{}
	var mu sync.Mutex
	var asking sync.WaitGroup
	for _, q := range questions {
		asking.Go(func() {
			a := r.ask(append(strings.Fields(string(q)), "--zookeeper", r.zkConnect, "--ask-brokers"))
			mu.Lock()
			defer mu.Unlock()
			said[q] = a
		})
	}
	asking.Wait()
	return said
}

func (r *round) ask(args []string) answer {
	ctx, cancel := context.WithTimeout(r.t.Context(), hangTimeout)
	defer cancel()
	var out, err strings.Builder
	code := r.kstate(ctx, args, &out, &err)
	return answer{code, out.String(), err.String()}
}
