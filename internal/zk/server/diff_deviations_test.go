//go:build real

package server

import (
	"fmt"
	"strings"
)

// These are the differences from ZooKeeper 3.8.4 that a client can see. The function
// deviations provokes each of them, which proves that the list is correct. The random
// sequences run into the first three, and excuse removes exactly these from the
// comparison. The sequences avoid the others. Differences that appear only with an
// expired session, a limit or a race are not in this list, but in docs/dev/kafka-map.md.
const (
	// 3.8.4 does not answer a successful check outside a multi.
	silentCheck = "a check on its own that succeeds is answered"
	// 3.8.4 closes a session's old connection before it checks the password on the new
	// one.
	wrongPasswordDisconnects = "a wrong password does not cost the session its connection"
	// 3.8.4 treats the empty path as the root.
	emptyPath = "the empty path is not the root"

	// In 3.8.4, a one-time watch replaces a persistent one of the same connection on the
	// same path, and the other way round (ZOOKEEPER-4466).
	oneShotOnPersistent = "a one-shot watch and a persistent one do not replace each other"
	// 3.8.4 has a null pointer exception here. It answers with an error and a body, and
	// uses up no zxid.
	nullACLInMulti = "a null ACL in a multi is an invalid ACL"
	// 3.8.4 encodes each half of a surrogate pair as three bytes.
	surrogates = "text beyond U+FFFF comes back as it was sent"
	// 3.8.4 replaces them by U+FFFD.
	brokenText = "bytes that are no UTF-8 come back as they were sent"
)

// stripKnownDeviation removes an expected difference from the lines of both servers. It returns the
// name of the difference, or "" if there is none.
func stripKnownDeviation(s step, ours, real *[]string) string {
	if len(*ours) == 0 || len(*real) == 0 {
		return ""
	}
	who := fmt.Sprintf("client %d: ", s.client)
	switch a, b := (*ours)[0], (*real)[0]; {
	case s.op == OpCheck && b == who+"no reply to check" && strings.HasPrefix(a, who+"check at") && !strings.Contains(a, "code"):
		*ours, *real = (*ours)[1:], (*real)[1:]
		return silentCheck
	case s.path == "" && s.op != OpMulti && s.op != OpMultiRead && strings.HasSuffix(a, fmt.Sprintf("code %d", NoNode)) && !strings.Contains(b, "code"):
		*ours, *real = (*ours)[1:], (*real)[1:]
		return emptyPath
	}
	return ""
}

// checkDeviations provokes each difference and checks both answers.
func (w *serverPair) checkDeviations() {
	w.t.Helper()
	request := func(op OpCode, path string) step { return step{op: op, path: path, acl: OpenACL, version: AnyVersion} }
	watched := request(OpGetData, "@")
	watched.watch = true
	foreign := request(OpMulti, "")
	foreign.parts = []step{request(OpCreate, "@/n")}
	foreign.parts[0].nullACL = true
	for _, c := range []struct {
		name       string
		steps      []step // the two servers differ in the last one
		ours, real string // part of the answer
	}{
		{silentCheck, []step{request(OpCheck, "@")}, "check at", "no reply to check"},
		{wrongPasswordDisconnects, []step{{kind: stepWrongPassword}}, "the connection lives", "the connection is lost"},
		{emptyPath, []step{request(OpGetChildren, "")}, "code -101", "scratch"},
		{oneShotOnPersistent, []step{request(OpAddWatch, "@"), watched, request(OpSetData, "@"), request(OpSetData, "@")},
			"event NodeDataChanged", "client 0: setData"},
		{nullACLInMulti, []step{foreign}, "[-114 -114; end -1 -1]", "code -5 and ffffffff01ffffffff"},
		{surrogates, []step{request(OpSync, "@/\U0001f600")}, "\U0001f600", `\xed\xa0\xbd\xed\xb8\x80`},
		{brokenText, []step{request(OpSync, "@/\xff")}, `\xff`, "\ufffd"},
	} {
		w.sequences++
		root := fmt.Sprintf("/s%d", w.sequences)
		if err := w.onBoth(func(p *diffPeer) error { return p.beginSequence(root) }); err != nil {
			w.t.Fatal(err)
		}
		lines := map[*diffPeer]string{}
		for _, p := range []*diffPeer{w.ours, w.real} {
			for i, s := range c.steps {
				got, err := p.runStep(s, root)
				if err != nil {
					w.t.Fatalf("%s: step %d, %v: %v", c.name, i, s, err)
				}
				lines[p] = strings.Join(got, "\n")
			}
			lines[p] += map[bool]string{false: "\nthe connection lives", true: "\nthe connection is lost"}[p.dropped]
		}
		for _, got := range []struct{ what, have, want, not string }{
			{"ours", lines[w.ours], c.ours, c.real}, {"ZooKeeper", lines[w.real], c.real, c.ours},
		} {
			first, _, _ := strings.Cut(got.have, "\n")
			if c.name == wrongPasswordDisconnects {
				first = got.have
			}
			if !strings.Contains(first, got.want) || strings.Contains(first, got.not) {
				w.t.Errorf("deviation %q: %s answers\n%s\nwant %q and not %q", c.name, got.what, got.have, got.want, got.not)
			}
		}
		if err := w.onBoth(func(p *diffPeer) error { return p.endSequence(root) }); err != nil {
			w.t.Fatalf("after %q: %v", c.name, err)
		}
		last := max(w.ours.zxid, w.real.zxid)
		if err := w.onBoth(func(p *diffPeer) error { return p.advanceZxid(last) }); err != nil {
			w.t.Fatal(err)
		}
	}
}
