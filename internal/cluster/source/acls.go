package source

import (
	"bytes"
	"context"
	"slices"
	"sync"

	"kstate/internal/cluster/state"
	"kstate/model"
	"kstate/zkwatch"
)

// maxGuarded is for how many partitions without a leader the access control lists are read.
const maxGuarded = 100

// guardedParents are the znodes below which changes create others, with the same list.
var guardedParents = []string{model.AdminPath, model.DeleteTopicsPath, model.TopicsPath, model.ConfigTopicsPath}

// ReadACLs adds to snap the ACLs that could block writes to the cluster. It reads the ACLs of
// /controller, the paths in guardedParents and the state znodes of leaderless partitions. ACLs that
// allow everything are omitted.
func ReadACLs(ctx context.Context, conn *zkwatch.Conn, snap *state.Snapshot) error {
	paths := slices.Concat(guardedParents, []string{model.ControllerPath}, leaderless(snap))
	paths = slices.DeleteFunc(paths, func(path string) bool { return snap.Znodes.Find(path) == nil })
	grants, errs := make([][]zkwatch.Grant, len(paths)), make([]error, len(paths))
	var reads sync.WaitGroup // all in one round trip
	for i, path := range paths {
		reads.Go(func() { grants[i], errs[i] = conn.Grants(ctx, path) })
	}
	reads.Wait()
	for i, path := range paths {
		if errs[i] != nil {
			return Unknown(errs[i])
		}
		if slices.Equal(grants[i], []zkwatch.Grant{{Scheme: "world", ID: "anyone", Perms: "rwcda"}}) {
			continue
		}
		var list []state.ACL
		for _, g := range grants[i] {
			list = append(list, state.ACL(g))
		}
		snap.SetACL(path, list)
	}
	return nil
}

// leaderless returns the state znode paths of up to maxGuarded partitions that have no registered leader.
func leaderless(snap *state.Snapshot) (paths []string) {
	registered := map[int32]bool{}
	for z := range snap.Below(model.BrokerIDsPath) {
		if ref := model.ParsePath(z.Path); ref.Kind == model.BrokerZnode {
			registered[ref.Broker] = true
		}
	}
	for tp, n := range snap.States {
		if id, ok := leaderIn(n.Data); ok && registered[id] {
			continue
		}
		l, present, err := model.DecodePartitionState("", n.Data)
		if !present || err != nil || registered[l.Leader] {
			continue
		}
		if paths = append(paths, model.TopicPartitionStatePath(tp)); len(paths) == maxGuarded {
			break
		}
	}
	return paths
}

// leaderIn extracts the leader ID from partition state JSON in Kafka's exact format. This is much
// faster than decoding it.
func leaderIn(state []byte) (id int32, ok bool) {
	_, rest, _ := bytes.Cut(state, []byte(`"leader":`))
	number, _, _ := bytes.Cut(rest, []byte(","))
	return model.ParseZnodeNumber(string(number))
}
