package source

import (
	"bytes"
	"context"
	"slices"
	"sync"

	"kstate/internal/cluster/state"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// maxLeaderlessACLs limits the number of leaderless partitions whose ACLs are read.
const maxLeaderlessACLs = 100

// writtenParents are the znodes under which admin operations create znodes, with the parent's ACL.
var writtenParents = []string{znode.AdminPath, znode.DeleteTopicsPath, znode.TopicsPath, znode.ConfigTopicsPath}

// openACL allows everybody to do everything.
var openACL = []zkwatch.Grant{{Scheme: "world", ID: "anyone", Perms: "rwcda"}}

// ReadACLs adds to snap the ACLs that could block writes to the cluster. It reads the ACLs of
// /controller, the paths in writtenParents and the state znodes of leaderless partitions. ACLs that
// allow everything are omitted.
func ReadACLs(ctx context.Context, conn *zkwatch.Conn, snap *state.Snapshot) error {
	paths := slices.Concat(writtenParents, []string{znode.ControllerPath}, leaderlessStatePaths(snap))
	paths = slices.DeleteFunc(paths, func(path string) bool { return snap.Znodes.Find(path) == nil })

	// Send the requests concurrently, so that they take a single round trip.
	grants := make([][]zkwatch.Grant, len(paths))
	errs := make([]error, len(paths))
	var reads sync.WaitGroup
	for i, path := range paths {
		reads.Go(func() { grants[i], errs[i] = conn.Grants(ctx, path) })
	}
	reads.Wait()

	for i, path := range paths {
		if errs[i] != nil {
			return Unknown(errs[i])
		}
		if slices.Equal(grants[i], openACL) {
			continue
		}

		var acl []state.ACL
		for _, grant := range grants[i] {
			acl = append(acl, state.ACL(grant))
		}
		snap.SetACL(path, acl)
	}
	return nil
}

// leaderlessStatePaths returns the state znode paths of up to maxLeaderlessACLs partitions that
// have no registered leader.
func leaderlessStatePaths(snap *state.Snapshot) []string {
	registered := map[int32]bool{}
	for z := range snap.Below(znode.BrokerIDsPath) {
		if ref := znode.ParsePath(z.Path); ref.Kind == znode.BrokerKind {
			registered[ref.Broker] = true
		}
	}

	var paths []string
	for tp, node := range snap.States {
		// Most partitions have a leader, and can be skipped without decoding their state.
		if leader, ok := scanLeader(node.Data); ok && registered[leader] {
			continue
		}
		decoded, present, err := znode.DecodePartitionState("", node.Data)
		if !present || err != nil || registered[decoded.Leader] {
			continue
		}

		paths = append(paths, znode.TopicPartitionStatePath(tp))
		if len(paths) == maxLeaderlessACLs {
			break
		}
	}
	return paths
}

// scanLeader extracts the leader ID from partition state JSON in Kafka's exact format. This is much
// faster than decoding it.
func scanLeader(stateJSON []byte) (id int32, ok bool) {
	_, rest, _ := bytes.Cut(stateJSON, []byte(`"leader":`))
	number, _, _ := bytes.Cut(rest, []byte(","))
	return znode.ParseNumber(string(number))
}
