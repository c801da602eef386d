package drill

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"sync"
)

// commandLine is a command line without the cluster's address.
type commandLine string

const (
	cmdAuditJSON commandLine = "audit --json"
	cmdAuditText commandLine = "audit" // only for the diary
	cmdCheck     commandLine = "check"
)

func cmdWhyTopic(name string) commandLine { return commandLine("why topic " + name) }

// inspection is the truth at one time, and what kstate said then.
type inspection struct {
	state   zkState
	writes  writeOutcomes
	results map[commandLine]commandResult
	audit   auditReport
	// alarms are errors and warnings. past are those about harm that is done, and that may really have happened.
	alarms, pastHarm []finding
}

func (l *inspection) isHealthy() bool {
	code := l.results[cmdAuditJSON].code
	return code == exitOK || code == exitFound && len(l.alarms) == 0 && len(l.pastHarm) > 0
}

// inspect asks audit and more. The answers count once the cluster is the same before and after them.
func (r *round) inspect(more ...commandLine) (l *inspection) {
	waitUntil(r.t, "the cluster holds still while kstate is asked", func() bool {
		l = &inspection{state: r.settle()}
		l.writes = r.writeAll(l.state)
		l.results = r.runAll(append(more, cmdAuditJSON))
		err := json.Unmarshal([]byte(l.results[cmdAuditJSON].stdout), &l.audit)
		r.expect(WellFormed, err == nil && (l.audit.Code == "" || l.audit.Problems != nil), "audit --json: %v: %v", err, l.results[cmdAuditJSON])
		return maps.Equal(l.writes, r.writeAll(l.state)) && l.state.equal(r.readState()) && !slices.ContainsFunc(l.audit.Problems, r.isSpuriousTimeout)
	})
	for _, f := range l.audit.Problems {
		switch about := f.partitions(); {
		case f.Severity == "info":
		case f.Past && len(about) > 0 && every(about, r.mayHaveLostData.has):
			l.pastHarm = append(l.pastHarm, f)
		default:
			l.alarms = append(l.alarms, f)
		}
	}
	r.logf("controller %d, registered %v, deleting %v", l.state.controller, l.state.live, l.state.deleting)
	for _, tp := range sortedPartitions(l.writes) {
		r.logf("  %v %+v: writes are %v", tp, l.state.partitions[tp], l.writes[tp])
	}
	return l
}

// isSpuriousTimeout tells whether a busy machine has made a broker miss kstate's timeout.
func (r *round) isSpuriousTimeout(f finding) bool {
	return f.Kind == "broker-not-answering" && f.Broker != nil && r.isResponsive(*f.Broker)
}

func (r *round) runAll(questions []commandLine) map[commandLine]commandResult {
	said := map[commandLine]commandResult{}
	var mu sync.Mutex
	var asking sync.WaitGroup
	for _, q := range questions {
		asking.Go(func() {
			a := r.runKstate(append(strings.Fields(string(q)), "--zookeeper", r.zkConnect, "--ask-brokers"))
			mu.Lock()
			defer mu.Unlock()
			said[q] = a
		})
	}
	asking.Wait()
	return said
}

func (r *round) runKstate(args []string) commandResult {
	ctx, cancel := context.WithTimeout(r.t.Context(), hangTimeout)
	defer cancel()
	var out, err strings.Builder
	code := r.kstate(ctx, args, &out, &err)
	return commandResult{code, out.String(), err.String()}
}
