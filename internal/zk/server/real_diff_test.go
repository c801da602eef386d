//go:build real

package server

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kstate/internal/testkit/realkafka"
)

// TestRealDifferential sends the same random requests from three clients to our server and to a real
// ZooKeeper 3.8.4. Replies and events must be the same and come in the same order, apart from the
// known deviations in diff_deviations_test.go.
//
// Each seed gives a sequence of steps (diff_steps_test.go). A diffPeer runs a step on one server and
// records what the clients received as lines of text, which a serverPair compares.

const (
	diffSequences    = 120
	stepsPerSequence = 60
	maxDiffFailures  = 5

	// The test starts no sequence after diffTimeout. After a minute, each server removes empty
	// containers, but not at the same moment.
	diffTimeout = 45 * time.Second
	// minDiffSteps is how many steps must have been compared by then.
	minDiffSteps = 2000

	// diffSeedVariable is an environment variable that selects a single seed.
	diffSeedVariable = "KSTATE_DIFF_SEED"
)

func TestRealDifferential(t *testing.T) {
	pair := newServerPair(t)
	pair.checkDeviations()

	start := time.Now()
	firstSeed, lastSeed := diffSeeds(t)
	failures := 0
	for seed := firstSeed; seed <= lastSeed; seed++ {
		if failures >= maxDiffFailures || time.Since(start) >= diffTimeout {
			break
		}
		sequence := randomSequence(seed, stepsPerSequence)
		if difference := pair.compareSequence(sequence); difference != "" {
			failures++
			pair.reportDifference(seed, sequence, difference)
		}
	}

	elapsed := time.Since(start).Round(time.Millisecond)
	t.Logf("%d steps in %v; known deviations: %v", pair.steps, elapsed, pair.deviationCounts)
	if firstSeed != lastSeed && pair.steps < minDiffSteps {
		t.Errorf("compared %d steps within %v, want at least %d", pair.steps, diffTimeout, minDiffSteps)
	}
}

// diffSeeds returns the range of seeds to test.
func diffSeeds(t *testing.T) (first, last uint64) {
	text := os.Getenv(diffSeedVariable)
	if text == "" {
		return 1, diffSequences
	}
	seed, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		t.Fatalf("%s=%s: %v", diffSeedVariable, text, err)
	}
	return seed, seed
}

// superCredential is the user and password to whom no ACL applies, on both servers.
const superCredential = "super:secret"

// startBoth starts our server and a real ZooKeeper with the same settings and the same first zxid.
func startBoth(t *testing.T, jars *realkafka.Jars) (ourAddr, realAddr string) {
	t.Helper()
	const imitatedRelease = "3.8.4"
	zookeeper := realkafka.StartZooKeeper(t, jars.WithZooKeeper(imitatedRelease), map[string]string{
		"minSessionTimeout":    "2000",
		"maxSessionTimeout":    "20000",
		"extendedTypesEnabled": "true",

		"DigestAuthenticationProvider.superDigest": Digest(superCredential),
	})

	store := NewStore(Options{FirstZxid: 1, SuperDigest: Digest(superCredential)})
	server := newTestServer(t, store, func(o *ServerOptions) { o.TickTime = time.Second })
	return mustListen(t, server), zookeeper.Addr
}

// A serverPair sends the same requests to our server and to a real ZooKeeper.
type serverPair struct {
	t          *testing.T
	ours, real *diffPeer

	sequences       int            // begun so far
	steps           int            // compared without a difference
	deviationCounts map[string]int // how often each known deviation was tolerated
}

func newServerPair(t *testing.T) *serverPair {
	t.Helper()
	ourAddr, realAddr := startBoth(t, realkafka.Require(t, "3.9.2"))
	pair := &serverPair{
		t:               t,
		ours:            &diffPeer{name: "ours", addr: ourAddr},
		real:            &diffPeer{name: "ZooKeeper", addr: realAddr},
		deviationCounts: map[string]int{},
	}
	if err := pair.onBoth((*diffPeer).connectAdmin); err != nil {
		t.Fatal(err)
	}
	return pair
}

// onBoth calls action for both servers concurrently, and labels each error with the server's name.
func (sp *serverPair) onBoth(action func(*diffPeer) error) error {
	run := func(peer *diffPeer) error {
		if err := action(peer); err != nil {
			return fmt.Errorf("%s: %w", peer.name, err)
		}
		return nil
	}

	realErr := make(chan error, 1)
	go func() { realErr <- run(sp.real) }()
	ourErr := run(sp.ours)
	return errors.Join(ourErr, <-realErr)
}

// beginSequence prepares both servers for a sequence and returns its new root znode.
func (sp *serverPair) beginSequence() (root string) {
	sp.t.Helper()
	sp.sequences++
	root = fmt.Sprintf("/s%d", sp.sequences)
	if err := sp.onBoth(func(p *diffPeer) error { return p.beginSequence(root) }); err != nil {
		sp.t.Fatal(err)
	}
	return root
}

func (sp *serverPair) endSequence(root string) error {
	return sp.onBoth(func(p *diffPeer) error { return p.endSequence(root) })
}

// alignZxids advances the server that is behind, so that the next sequence starts at the same zxid.
func (sp *serverPair) alignZxids() {
	sp.t.Helper()
	zxid := max(sp.ours.zxid, sp.real.zxid)
	if err := sp.onBoth(func(p *diffPeer) error { return p.advanceZxid(zxid) }); err != nil {
		sp.t.Fatal(err)
	}
}

// compareSequence runs a sequence on both servers and returns the first difference, or "".
func (sp *serverPair) compareSequence(sequence []step) (difference string) {
	sp.t.Helper()
	root := sp.beginSequence()
	for i, s := range sequence {
		if details := sp.compareStep(s, root); details != "" {
			difference = fmt.Sprintf("step %d, %v\n%s", i, s, details)
			break
		}
		sp.steps++
	}

	if err := sp.endSequence(root); err != nil {
		sp.t.Fatalf("%s\n%v", difference, err)
	}
	if difference == "" && sp.ours.zxid != sp.real.zxid {
		difference = fmt.Sprintf("our last zxid is %d, and ZooKeeper's is %d", sp.ours.zxid, sp.real.zxid)
	}
	sp.alignZxids()
	return difference
}

// compareStep runs one step on both servers and returns the difference, or "".
func (sp *serverPair) compareStep(s step, root string) string {
	if err := sp.onBoth(func(p *diffPeer) error { return p.runStep(s, root) }); err != nil {
		return err.Error() + "\n" + formatBoth(sp.ours.lines, sp.real.lines)
	}

	// After a wrong password, only ZooKeeper may disconnect the session's owner.
	if sp.real.ownerDisconnected {
		sp.deviationCounts[wrongPasswordDisconnects]++
	}
	if sp.ours.ownerDisconnected {
		return "our server closed the session's connection because of a wrong password"
	}

	// A known deviation excuses only the first line, which is the reply. The rest must still agree.
	ours, real := sp.ours.lines, sp.real.lines
	if deviation, found := toleratedDeviation(s, ours, real); found {
		sp.deviationCounts[deviation]++
		ours = ours[1:]
		real = real[1:]
	}
	if !slices.Equal(ours, real) {
		return formatBoth(ours, real)
	}
	return ""
}

func formatBoth(ours, real []string) string {
	return "ours\n\t" + strings.Join(ours, "\n\t") + "\nZooKeeper\n\t" + strings.Join(real, "\n\t")
}

// reportDifference fails the test, with a shortened sequence if the difference is reproducible.
func (sp *serverPair) reportDifference(seed uint64, sequence []step, difference string) {
	if sp.compareSequence(sequence) == "" {
		sp.t.Errorf("seed %d (not reproducible): %s", seed, difference)
		return
	}

	shortened := sp.shrink(sequence)
	sp.t.Errorf("seed %d (rerun with %s=%d): %s", seed, diffSeedVariable, seed, sp.compareSequence(shortened))
	for i, s := range shortened {
		sp.t.Logf("step %d: %v", i, s)
	}
}

// shrink removes ever smaller chunks of steps, as long as the servers still differ without them.
func (sp *serverPair) shrink(sequence []step) []step {
	for size := len(sequence) / 2; size > 0; size /= 2 {
		for start := 0; start+size <= len(sequence); {
			shorter := slices.Concat(sequence[:start], sequence[start+size:])
			if sp.compareSequence(shorter) == "" {
				start += size
			} else {
				sequence = shorter
			}
		}
	}
	return sequence
}
