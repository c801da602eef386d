//go:build real

package server

import (
	"fmt"
	"strings"
)

// These are the known differences from ZooKeeper 3.8.4 that a client can see. checkDeviations
// provokes each one, which keeps the list true. Differences that need an expired session, a limit
// or a race are listed only in docs/dev/kafka-map.md.
//
// The servers are compared by what a client receives, as lines of text (see diff_format_test.go):
//
//	client 0: sync at 17: "/s1"         a successful reply, with its zxid and result
//	client 0: getData at 17: code -101  a reply with an error code
//	client 0: no reply to check
//	client 0: event NodeDataChanged state 3 "/s1", zxid -1 code 0

// The random sequences of TestRealDifferential run into these three, and tolerate them.
const (
	// toleratedDeviation recognizes these by their lines.
	silentCheck = "ZooKeeper doesn't reply to a successful check outside a multi"
	emptyPath   = "ZooKeeper treats the empty path as the root"

	// This one leaves no line, so compareStep (real_diff_test.go) checks diffPeer.ownerDisconnected.
	wrongPasswordDisconnects = "ZooKeeper closes a session's connection when another gives a wrong password"
)

// The random sequences avoid these.
const (
	oneShotOnPersistent = "ZooKeeper lets one-shot and persistent watches replace each other (ZOOKEEPER-4466)"
	nullACLInMulti      = "ZooKeeper throws a NullPointerException for a null ACL in a multi"
	surrogates          = "ZooKeeper encodes each half of a surrogate pair as three bytes"
	brokenText          = "ZooKeeper replaces invalid UTF-8 with U+FFFD"
)

// toleratedDeviation returns the deviation that explains why the servers' first lines of output for
// a step differ, if there is one.
func toleratedDeviation(s step, ourLines, realLines []string) (deviation string, found bool) {
	switch {
	case len(ourLines) == 0 || len(realLines) == 0:
		return "", false
	case isSilentCheck(s, ourLines[0], realLines[0]):
		return silentCheck, true
	case isEmptyPathAsRoot(s, ourLines[0], realLines[0]):
		return emptyPath, true
	}
	return "", false
}

func isSilentCheck(s step, ourReply, realReply string) bool {
	prefix := clientName(s.client) + ": "
	oursSucceeded := strings.HasPrefix(ourReply, prefix+"check at") && !hasErrorCode(ourReply)
	return s.op == OpCheck && oursSucceeded && realReply == prefix+"no reply to check"
}

func isEmptyPathAsRoot(s step, ourReply, realReply string) bool {
	isMulti := s.op == OpMulti || s.op == OpMultiRead // has no path of its own
	hasEmptyPath := s.path == "" && !isMulti
	oursFoundNothing := strings.HasSuffix(ourReply, fmt.Sprintf("code %d", NoNode))
	return hasEmptyPath && oursFoundNothing && !hasErrorCode(realReply)
}

func hasErrorCode(reply string) bool { return strings.Contains(reply, "code") }

// A deviationCase provokes a deviation in its last step. Each server's outcome (see provoke) must
// contain its own text, and not the other's.
type deviationCase struct {
	name     string
	steps    []step
	wantOurs string
	wantReal string
}

// emptyMultiHex is the body of a reply to a multi that has only the end marker.
const emptyMultiHex = "ffffffff01ffffffff"

// failedMultiText returns the text for the reply to a multi whose only operation has failed: an entry
// that gives the error code twice, and the end marker.
func failedMultiText(code Code) string { return fmt.Sprintf("[%d %d; end -1 -1]", code, code) }

var deviationCases = []deviationCase{
	{
		name:     silentCheck,
		steps:    []step{{op: OpCheck, path: sequenceRoot, version: AnyVersion}},
		wantOurs: "check at", // the start of a reply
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
			{op: OpAddWatch, path: sequenceRoot, mode: modePersistent},
			{op: OpGetData, path: sequenceRoot, watch: true},
			{op: OpSetData, path: sequenceRoot, version: AnyVersion},
			{op: OpSetData, path: sequenceRoot, version: AnyVersion},
		},
		// In ZooKeeper, the first setData uses up the only watch that is left. The second one's output
		// therefore starts with its reply instead of an event.
		wantOurs: "event NodeDataChanged",
		wantReal: "client 0: setData",
	},
	{
		name:     nullACLInMulti,
		steps:    []step{{op: OpMulti, parts: []step{{op: OpCreate, path: sequenceRoot + "/n", nullACL: true}}}},
		wantOurs: failedMultiText(InvalidACL),
		wantReal: fmt.Sprintf("code %d and %s", MarshallingError, emptyMultiHex),
	},
	{
		name:     surrogates,
		steps:    []step{{op: OpSync, path: sequenceRoot + "/\U0001f600"}},
		wantOurs: "\U0001f600",
		wantReal: `\xed\xa0\xbd\xed\xb8\x80`, // U+D83D and U+DE00, as escaped in a line
	},
	{
		name:     brokenText,
		steps:    []step{{op: OpSync, path: sequenceRoot + "/\xff"}},
		wantOurs: `\xff`,
		wantReal: "\ufffd",
	},
}

// checkDeviations checks that the two servers differ in each of the listed ways.
func (sp *serverPair) checkDeviations() {
	sp.t.Helper()
	for _, tc := range deviationCases {
		root := sp.beginSequence()
		ourOutcome := sp.provoke(sp.ours, tc, root)
		realOutcome := sp.provoke(sp.real, tc, root)

		if !containsButNot(ourOutcome, tc.wantOurs, tc.wantReal) {
			sp.t.Errorf("%s: got %q from our server, want %q and not %q", tc.name, ourOutcome, tc.wantOurs, tc.wantReal)
		}
		if !containsButNot(realOutcome, tc.wantReal, tc.wantOurs) {
			sp.t.Errorf("%s: got %q from ZooKeeper, want %q and not %q", tc.name, realOutcome, tc.wantReal, tc.wantOurs)
		}

		if err := sp.endSequence(root); err != nil {
			sp.t.Fatalf("after %q: %v", tc.name, err)
		}
		sp.alignZxids()
	}
}

func containsButNot(text, wanted, unwanted string) bool {
	return strings.Contains(text, wanted) && !strings.Contains(text, unwanted)
}

// provoke runs a case on one server and returns the outcome of its last step. That is the first line
// of output or, after a wrong password, whether the client kept its connection.
func (sp *serverPair) provoke(peer *diffPeer, tc deviationCase, root string) string {
	sp.t.Helper()
	for i, s := range tc.steps {
		if err := peer.runStep(s, root); err != nil {
			sp.t.Fatalf("%s: %s: step %d, %v: %v", tc.name, peer.name, i, s, err)
		}
	}

	if last := tc.steps[len(tc.steps)-1]; last.kind == stepWrongPassword {
		if peer.ownerDisconnected {
			return "connection lost"
		}
		return "connection kept"
	}
	return peer.lines[0]
}
