package admin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/cluster/state"
	"kstate/internal/config/throttle"
	"kstate/model"
	"kstate/model/znode"
)

// kstate writes a throttle to ZooKeeper, whose ACLs may not allow that. This file detects such a denial, and provides
// what the operator needs to make the same edits through the brokers, with Kafka's tools.

// whyEditsDenied says why kstate may not make the edits, or returns "" if no ACL shows that.
func (p *Planner) whyEditsDenied(configs *configZnodes, edits []throttle.Edit) string {
	settings := &p.Settings
	whyDenied := func(verb, path string) string {
		acl, _ := p.Znodes.Grants(context.Background(), path) // an unreadable ACL proves nothing
		return settings.explainDenial(acl, verb)
	}

	// Each edit comes with a change notification.
	if why := whyDenied("create", znode.ConfigChangesPath); why != "" {
		return why
	}

	// One topic and one broker are enough, because Kafka gives all configs of a type the same ACL.
	sameType := func(a, b throttle.Edit) bool { return a.EntityType == b.EntityType }
	for _, edit := range slices.CompactFunc(slices.Clone(edits), sameType) {
		path := edit.Path()
		if configs.unreadable[path] == model.CodeNoAuth {
			return fmt.Sprintf("kstate may not read %s. %s", path, howToLogIn(nil, settings.IsAuthenticated))
		}
		if why := whyDenied("write", path); why != "" {
			return why
		}
	}
	return ""
}

// IsThrottleDenied reports whether the operation has failed with err because kstate may not write its throttle.
// Either the plan foresaw that, or ZooKeeper rejected the write.
func (op *Operation) IsThrottleDenied(err error) bool {
	if op.plan.throttle.isDenied {
		return true
	}

	failure, isWriteError := errors.AsType[*WriteError](err)
	if !isWriteError || failure.Code != model.CodeNoAuth {
		return false
	}
	editsThrottle := len(op.plan.throttle.edits) > 0
	return editsThrottle && strings.HasPrefix(failure.Op.Path, znode.ConfigPath+"/")
}

// ThrottleEdits returns the plan's changes to the throttle, for an operator who makes them with Kafka's tools.
func (op *Operation) ThrottleEdits() []throttle.Edit { return op.plan.throttle.edits }

// ThrottleCluster returns the cluster state from which the throttle was planned. It is for use after IsThrottleDenied.
func (op *Operation) ThrottleCluster() *state.Cluster { return op.plan.throttle.cluster }
