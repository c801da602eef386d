//go:build real

package server

import (
	"fmt"
	"strings"
)

// These are the known differences from ZooKeeper 3.8.4 that a client can see. checkDeviations
// provokes each one, which keeps the list true. The random sequences of TestRealDifferential run
// into the first three, which it tolerates, and avoid the others. Differences that need an expired
// session, a limit or a race are listed only in docs/dev/kafka-map.md.
//
// Each constant describes our server, and its comment describes ZooKeeper.
const (
	// ZooKeeper doesn't reply.
	silentCheck = "a successful check outside a multi gets a reply"
	// ZooKeeper closes a session's old connection before it checks the password on the new one.
	wrongPasswordDisconnects = "a wrong password does not cost the session its connection"
	// ZooKeeper treats the empty path as the root.
	emptyPath = "the empty path is not the root"

	// ZooKeeper replaces either with the other if the connection and path are the same (ZOOKEEPER-4466).
	oneShotOnPersistent = "a one-shot watch and a persistent one do not replace each other"
	// ZooKeeper throws a NullPointerException. It replies with an error and a body, and consumes no zxid.
	nullACLInMulti = "a null ACL in a multi is an invalid ACL"
	// ZooKeeper encodes each half of a surrogate pair as three bytes.
	surrogates = "text beyond U+FFFF comes back as it was sent"
	// ZooKeeper replaces it with U+FFFD.
	brokenText = "invalid UTF-8 comes back as it was sent"
)

// toleratedDeviation returns the deviation that explains why the servers' first lines of output for
// a step differ, or "" if there is none. See diff_format_test.go for the format of the lines.
func toleratedDeviation(s step, ours, real []string) string {
	if len(ours) == 0 || len(real) == 0 {
		return ""
	}
	ourReply := ours[0]
	realReply := real[0]
	prefix := clientName(s.client) + ": "

	ourCheckSucceeded := strings.HasPrefix(ourReply, prefix+"check at") && !strings.Contains(ourReply, "code")
	if s.op == OpCheck && ourCheckSucceeded && realReply == prefix+"no reply to check" {
		return silentCheck
	}

	hasEmptyPath := s.path == "" && s.op != OpMulti && s.op != OpMultiRead
	oursFoundNothing := strings.HasSuffix(ourReply, fmt.Sprintf("code %d", NoNode))
	realSucceeded := !strings.Contains(realReply, "code")
	if hasEmptyPath && oursFoundNothing && realSucceeded {
		return emptyPath
	}
	return ""
}

// A deviationCase provokes a deviation in its last step. Each server's outcome (see provoke) must
// contain its own text, and not the other's. In paths, "@" is the root znode of the sequence.
type deviationCase struct {
	name     string
	steps    []step
	wantOurs string
	wantReal string
}

var deviationCases = []deviationCase{
	{
		name:     silentCheck,
		steps:    []step{{op: OpCheck, path: "@", version: AnyVersion}},
		wantOurs: "check at",
		wantReal: "no reply to check",
	},
	{
		name:     wrongPasswordDisconnects,
		steps:    []step{{kind: stepWrongPassword}},
		wantOurs: "connection kept",
		wantReal: "connection lost",
	},
	{
		name:     emptyPath,
		steps:    []step{{op: OpGetChildren, path: ""}},
		wantOurs: fmt.Sprintf("code %d", NoNode),
		wantReal: strings.TrimPrefix(scratchPath, "/"), // a child of the root
	},
	{
		name: oneShotOnPersistent,
		steps: []step{
			{op: OpAddWatch, path: "@", mode: modePersistent},
			{op: OpGetData, path: "@", watch: true},
			{op: OpSetData, path: "@", version: AnyVersion},
			{op: OpSetData, path: "@", version: AnyVersion},
		},
		wantOurs: "event NodeDataChanged",
		wantReal: "client 0: setData", // no event precedes the reply
	},
	{
		name:     nullACLInMulti,
		steps:    []step{{op: OpMulti, parts: []step{{op: OpCreate, path: "@/n", nullACL: true}}}},
		wantOurs: "[-114 -114; end -1 -1]",         // an entry with InvalidACL
		wantReal: "code -5 and ffffffff01ffffffff", // MarshallingError, with an empty multi as its body
	},
	{
		name:     surrogates,
		steps:    []step{{op: OpSync, path: "@/\U0001f600"}},
		wantOurs: "\U0001f600",
		wantReal: `\xed\xa0\xbd\xed\xb8\x80`,
	},
	{
		name:     brokenText,
		steps:    []step{{op: OpSync, path: "@/\xff"}},
		wantOurs: `\xff`,
		wantReal: "\ufffd",
	},
}

// checkDeviations checks that the two servers differ in each of the listed ways.
func (sp *serverPair) checkDeviations() {
	sp.t.Helper()
	for _, tc := range deviationCases {
		root := sp.beginSequence()
		ours := sp.provoke(sp.ours, tc, root)
		real := sp.provoke(sp.real, tc, root)

		if !strings.Contains(ours, tc.wantOurs) || strings.Contains(ours, tc.wantReal) {
			sp.t.Errorf("%s: got %q from our server, want %q and not %q", tc.name, ours, tc.wantOurs, tc.wantReal)
		}
		if !strings.Contains(real, tc.wantReal) || strings.Contains(real, tc.wantOurs) {
			sp.t.Errorf("%s: got %q from ZooKeeper, want %q and not %q", tc.name, real, tc.wantReal, tc.wantOurs)
		}

		if err := sp.endSequence(root); err != nil {
			sp.t.Fatalf("after %q: %v", tc.name, err)
		}
		sp.alignZxids()
	}
}

// provoke runs a case on one server and returns the outcome of its last step. That is the first line
// of output or, after a wrong password, whether the client kept its connection.
func (sp *serverPair) provoke(peer *diffPeer, tc deviationCase, root string) string {
	sp.t.Helper()
	var outcome string
	for i, s := range tc.steps {
		lines, err := peer.runStep(s, root)
		switch {
		case err != nil:
			sp.t.Fatalf("%s: %s: step %d, %v: %v", tc.name, peer.name, i, s, err)
		case s.kind != stepWrongPassword:
			outcome = lines[0]
		case peer.dropped:
			outcome = "connection lost"
		default:
			outcome = "connection kept"
		}
	}
	return outcome
}
