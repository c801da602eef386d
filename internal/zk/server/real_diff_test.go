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

const (
	diffSequences = 120
	diffSteps     = 60
	// diffTimeout is when the test stops starting new sequences. After a minute, each
	// server looks for empty containers, and not at the same moment.
	diffTimeout = 45 * time.Second
	// diffLeast is how many steps the test must have compared by then.
	diffLeast = 2000
	// diffSeed is an environment variable. It selects one seed to play.
	diffSeed = "KSTATE_DIFF_SEED"
)

// serverPair are our server and a real ZooKeeper, which get the same requests.
type serverPair struct {
	t               *testing.T
	ours, real      *diffPeer
	sequences       int
	steps           int
	deviationCounts map[string]int // by deviation
}

// superCredential is the user and password that may do everything on both servers.
const superCredential = "super:secret"

// startBoth starts a ZooKeeper 3.8.4 and our server with the same settings and the same
// first zxid. It returns their addresses.
func startBoth(t *testing.T, jars *realkafka.Jars) (ours, real string) {
	t.Helper()
	z := realkafka.StartZooKeeper(t, jars, map[string]string{
		"minSessionTimeout": "2000", "maxSessionTimeout": "20000", "extendedTypesEnabled": "true",
		"DigestAuthenticationProvider.superDigest": Digest(superCredential)})
	s := newTestServer(t, NewStore(Options{FirstZxid: 1, SuperDigest: Digest(superCredential)}), func(o *ServerOptions) { o.TickTime = time.Second })
	addr, err := s.Listen("127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	return addr.String(), z.Addr
}

func newServerPair(t *testing.T) *serverPair {
	t.Helper()
	ours, real := startBoth(t, realkafka.Require(t, "3.9.2"))
	w := &serverPair{t: t, ours: &diffPeer{name: "ours", addr: ours}, real: &diffPeer{name: "ZooKeeper", addr: real}, deviationCounts: map[string]int{}}
	for _, p := range []*diffPeer{w.ours, w.real} {
		var err error
		p.sessions = map[int64]string{}
		if p.admin, err = p.dial(connectRequest{timeout: 20 * time.Second}); err != nil {
			t.Fatalf("connect to %s: %v", p.name, err)
		}
		if err := errors.Join(p.adminCall(OpAuth, authBody("digest", superCredential)), p.adminCall(OpCreate, createBody(scratchPath, nil, 0))); err != nil {
			t.Fatalf("prepare %s: %v", p.name, err)
		}
	}
	return w
}

// onBoth calls a function for both servers at the same time.
func (w *serverPair) onBoth(what func(*diffPeer) error) error {
	result := make(chan error, 1)
	do := func(p *diffPeer) error {
		if err := what(p); err != nil {
			return fmt.Errorf("%s: %w", p.name, err)
		}
		return nil
	}
	go func() { result <- do(w.real) }()
	return errors.Join(do(w.ours), <-result)
}

// compareSequence plays a sequence on both servers and returns the first difference, or "" if there
// is none.
func (w *serverPair) compareSequence(sequence []step) (difference string) {
	w.t.Helper()
	w.sequences++
	root := fmt.Sprintf("/s%d", w.sequences)
	if err := w.onBoth(func(p *diffPeer) error { return p.beginSequence(root) }); err != nil {
		w.t.Fatal(err)
	}
	for i, s := range sequence {
		if difference = w.compareStep(s, root); difference != "" {
			difference = fmt.Sprintf("step %d, %v\n%s", i, s, difference)
			break
		}
		w.steps++
	}
	if err := w.onBoth(func(p *diffPeer) error { return p.endSequence(root) }); err != nil {
		w.t.Fatalf("%s\n%v", difference, err)
	}
	if difference == "" && w.ours.zxid != w.real.zxid {
		difference = fmt.Sprintf("at the end the last zxid is %d here, %d there", w.ours.zxid, w.real.zxid)
	}
	last := max(w.ours.zxid, w.real.zxid)
	if err := w.onBoth(func(p *diffPeer) error { return p.advanceZxid(last) }); err != nil {
		w.t.Fatal(err)
	}
	return difference
}

// compareStep plays one step on both servers and returns the difference, or "".
func (w *serverPair) compareStep(s step, root string) string {
	var lines [2][]string
	err := w.onBoth(func(p *diffPeer) error {
		got, err := p.runStep(s, root)
		if p == w.ours {
			lines[0] = got
		} else {
			lines[1] = got
		}
		return err
	})
	if err != nil {
		return err.Error() + "\n" + sideBySide(lines[0], lines[1])
	}
	if w.real.dropped {
		w.deviationCounts[wrongPasswordDisconnects]++
	}
	ours, real := lines[0], lines[1]
	if name := stripKnownDeviation(s, &ours, &real); name != "" {
		w.deviationCounts[name]++
	}
	if w.ours.dropped {
		return "the impostor cost us the connection"
	}
	if !slices.Equal(ours, real) {
		return sideBySide(ours, real)
	}
	return ""
}

func sideBySide(ours, real []string) string {
	return "ours\n\t" + strings.Join(ours, "\n\t") + "\nZooKeeper\n\t" + strings.Join(real, "\n\t")
}

// shrink removes as many steps as possible while the servers still differ.
func (w *serverPair) shrink(sequence []step) []step {
	for size := len(sequence) / 2; size > 0; size /= 2 {
		for at := 0; at+size <= len(sequence); {
			less := slices.Concat(sequence[:at], sequence[at+size:])
			if w.compareSequence(less) == "" {
				at += size
			} else {
				sequence = less
			}
		}
	}
	return sequence
}

// Our server must answer random requests of three clients like a real ZooKeeper 3.8.4,
// and send the same events in the same order.
func TestRealDifferential(t *testing.T) {
	w := newServerPair(t)
	w.checkDeviations()
	began := time.Now()
	first, last := uint64(1), uint64(diffSequences)
	if text := os.Getenv(diffSeed); text != "" {
		seed, err := strconv.ParseUint(text, 10, 64)
		if err != nil {
			t.Fatalf("%s=%s: %v", diffSeed, text, err)
		}
		first, last = seed, seed
	}
	failures := 0
	for seed := first; seed <= last && failures < 5 && time.Since(began) < diffTimeout; seed++ {
		sequence := randomSequence(seed, diffSteps)
		difference := w.compareSequence(sequence)
		if difference == "" {
			continue
		}
		failures++
		if again := w.compareSequence(sequence); again == "" {
			t.Errorf("seed %d (not when played again): %s", seed, difference)
			continue
		}
		least := w.shrink(sequence)
		t.Errorf("seed %d (%s=%d plays it again): %s", seed, diffSeed, seed, w.compareSequence(least))
		for i, s := range least {
			t.Logf("step %d: %v", i, s)
		}
	}
	t.Logf("%d steps in %v; excepted: %v", w.steps, time.Since(began).Round(time.Millisecond), w.deviationCounts)
	if first != last && w.steps < diffLeast {
		t.Errorf("%d steps within %v, want %d at least", w.steps, diffTimeout, diffLeast)
	}
}
