package drill

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"sync"
)

// A commandLine holds the arguments for kstate, without the cluster's address.
type commandLine string

const (
	cmdAuditJSON commandLine = "audit --json"
	cmdAuditText commandLine = "audit" // its output only goes into the diary
	cmdCheck     commandLine = "check"
)

func cmdWhyTopic(name string) commandLine { return commandLine("why topic " + name) }

// An inspection pairs the cluster's true condition with what kstate reported at the same time.
type inspection struct {
	// The true condition.
	state  zkState
	writes writeOutcomes

	// kstate's view.
	results  map[commandLine]commandResult
	audit    auditReport    // decoded from results[cmdAuditJSON]
	alarms   []auditFinding // the audit's errors and warnings, except for pastHarm
	pastHarm []auditFinding // reports of earlier damage to partitions that really may have lost data
}

// isHealthy reports whether the audit found nothing, or nothing but past harm.
func (in *inspection) isHealthy() bool {
	code := in.results[cmdAuditJSON].code
	onlyPastHarm := len(in.alarms) == 0 && len(in.pastHarm) > 0
	return code == exitOK || (code == exitFound && onlyPastHarm)
}

// inspect runs kstate audit and any extra commands. It retries until the cluster stays unchanged
// while they run, so that their output can be compared with the cluster's true condition.
func (r *round) inspect(extra ...commandLine) *inspection {
	var seen *inspection
	waitUntil(r.t, "the cluster stays unchanged while kstate runs", func() bool {
		seen = r.inspectOnce(extra)
		isSettled := !slices.ContainsFunc(seen.audit.NotKnown, isChangeInProgress)
		return isSettled && r.isUnchangedSince(seen) && !slices.ContainsFunc(seen.audit.Problems, r.isSpuriousTimeout)
	})

	for _, f := range seen.audit.Problems {
		if f.Severity == "info" {
			continue
		}
		if r.isPastHarm(f) {
			seen.pastHarm = append(seen.pastHarm, f)
		} else {
			seen.alarms = append(seen.alarms, f)
		}
	}

	r.logf("controller %d, registered %v, deleting %v", seen.state.controller, seen.state.live, seen.state.deleting)
	for _, tp := range sortedPartitions(seen.writes) {
		r.logf("  %v %+v: writes are %v", tp, seen.state.partitions[tp], seen.writes[tp])
	}
	return seen
}

func (r *round) inspectOnce(extra []commandLine) *inspection {
	seen := &inspection{state: r.settle()}
	seen.writes = r.writeAll(seen.state)
	seen.results = r.runAll(append(extra, cmdAuditJSON))

	result := seen.results[cmdAuditJSON]
	err := json.Unmarshal([]byte(result.stdout), &seen.audit)
	failedWithoutReport := seen.audit.Code != "" && seen.audit.Problems == nil
	r.expect(WellFormed, err == nil && !failedWithoutReport, "audit --json: %v: %v", err, result)
	return seen
}

// isUnchangedSince writes to each partition again, and reports whether the outcomes and the state in
// ZooKeeper still match an inspection.
func (r *round) isUnchangedSince(seen *inspection) bool {
	writes := r.writeAll(seen.state)
	return maps.Equal(writes, seen.writes) && seen.state.equal(r.readState())
}

// isChangeInProgress reports whether an audit's unknown is about a broker that may still be applying a
// change. After some seconds, kstate knows.
func isChangeInProgress(unknown string) bool { return strings.HasSuffix(unknown, "still in progress") }

// isSpuriousTimeout reports whether f says that a working broker doesn't respond. On a busy machine,
// a broker can miss kstate's timeout.
func (r *round) isSpuriousTimeout(f auditFinding) bool {
	return f.Kind == "broker-not-answering" && f.Broker != nil && r.isResponsive(*f.Broker)
}

// isPastHarm reports whether f describes earlier damage that the round can really have caused.
func (r *round) isPastHarm(f auditFinding) bool {
	partitions := f.partitions()
	return f.Past && len(partitions) > 0 && every(partitions, r.mayHaveLostData.has)
}

// runAll runs the commands concurrently against the round's cluster.
func (r *round) runAll(commands []commandLine) map[commandLine]commandResult {
	results := map[commandLine]commandResult{}
	var mu sync.Mutex
	var wg sync.WaitGroup
	for _, command := range commands {
		wg.Go(func() {
			result := r.runKstate(append(strings.Fields(string(command)), r.connectionFlags()...))

			mu.Lock()
			defer mu.Unlock()
			results[command] = result
		})
	}
	wg.Wait()
	return results
}

// connectionFlags returns the flags with which the operator points kstate at the cluster.
func (r *round) connectionFlags() []string {
	flags := []string{"--zookeeper", r.zkConnect}
	switch {
	case r.seesOnlyZooKeeper():
		return append(flags, "--zookeeper-only")
	case !r.passesAddresses:
		return flags
	}

	var addresses []string
	for _, id := range r.brokers {
		if r.cluster.isRunning(id) {
			addresses = append(addresses, r.cluster.address(id))
		}
	}
	return append(flags, "--bootstrap-server", strings.Join(addresses, ","))
}

// runKstate runs kstate with exactly the given arguments.
func (r *round) runKstate(args []string) commandResult {
	ctx, cancel := context.WithTimeout(r.t.Context(), hangTimeout)
	defer cancel()

	var stdout, stderr strings.Builder
	code := r.kstate(ctx, args, &stdout, &stderr)
	return commandResult{code: code, stdout: stdout.String(), stderr: stderr.String()}
}
