package zkwatch

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"sync"

	"kstate/model"
	"kstate/model/znode"
)

// A Gate decides which writes may be sent to ZooKeeper. [Conn.Do] checks each write against it, and
// the connection checks every outgoing frame again so that a bug elsewhere can't cause a forbidden
// write. The zero Gate allows no writes.
type Gate struct {
	mode       gateMode
	brokerPath string // for Brokerless, the broker registration that it may write

	mu      sync.Mutex
	permits [][]model.Op // for Admin, the transactions that may be sent, each once
}

type gateMode uint8

const (
	gateReadOnly gateMode = iota
	gateController
	gateAdmin
	gateLab
)

var gateNames = [...]string{"read-only", "controller", "admin", "lab"}

// ReadOnly returns a gate that rejects all writes and any other operation that is not known to be a read.
func ReadOnly() *Gate { return &Gate{} }

// Controller returns a gate that allows only the writes that a Kafka controller makes. A controller
// writes its own znodes, topics, topic configs and SCRAM credentials. It also creates Kafka's
// persistent paths and deletes the request znodes that it has handled.
func Controller() *Gate { return &Gate{mode: gateController} }

// Brokerless returns a gate for a controller that is not a broker. In addition to the writes that
// [Controller] allows, it permits registering under /brokers/ids with the given ID, because brokers
// look up the controller's address there.
func Brokerless(id int32) *Gate {
	return &Gate{mode: gateController, brokerPath: znode.BrokerIDPath(id)}
}

// Admin returns a gate that allows only the writes passed to [Gate.Permit], each at most once.
func Admin() *Gate { return &Gate{mode: gateAdmin} }

// Lab returns a gate for kstate's simulated clusters. It allows any write if the connection's
// chroot starts with [znode.LabChrootPrefix], and none otherwise.
func Lab() *Gate { return &Gate{mode: gateLab} }

// String returns the gate's mode, which is "read-only", "controller", "admin" or "lab".
func (g *Gate) String() string { return gateNames[g.mode] }

// A GateError reports a write that a gate rejected.
type GateError struct {
	Gate   string
	What   string // the rejected operation and its path
	Reason string
}

// Error returns a message with the rejected operation, the reason and the gate's mode.
func (e *GateError) Error() string {
	return fmt.Sprintf("%s was not sent: %s (write gate: %s)", e.What, e.Reason, e.Gate)
}

// reject returns a *GateError for the operation what. The format and its arguments give the reason.
func (g *Gate) reject(what, format string, args ...any) error {
	return &GateError{Gate: g.String(), What: what, Reason: fmt.Sprintf(format, args...)}
}

// Permit authorizes ops to be sent once through an [Admin] gate. It returns an error for any other
// gate. The operations that are later sent must match ops exactly in kind, path, version and data.
// If there are several, they must be sent as a single transaction.
//
// A permitted write is never retried. If the connection is lost before the response arrives, the
// result is CONNECTIONLOSS and the write may or may not have been applied.
func (g *Gate) Permit(ops ...model.Op) error {
	if g.mode != gateAdmin {
		return g.reject(describeOps(ops), "writes can be confirmed only in admin mode")
	}
	if len(ops) == 0 {
		return g.reject("nothing", "there is nothing to confirm")
	}
	for i := range ops {
		if !ops[i].Kind.Writes() {
			return g.reject(describeOps(ops), "only writes need to be confirmed")
		}
	}

	g.mu.Lock()
	defer g.mu.Unlock()
	g.permits = append(g.permits, slices.Clone(ops))
	return nil
}

// Allow returns nil if the gate would currently allow ops as a single transaction, or a *GateError
// otherwise. It doesn't consume a permit.
func (g *Gate) Allow(ops ...model.Op) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	_, err := g.checkLocked(ops)
	return err
}

// allowAndConsume is like Allow, but for a write that is being sent. It uses up the write's permit.
func (g *Gate) allowAndConsume(ops []model.Op) error {
	g.mu.Lock()
	defer g.mu.Unlock()

	permit, err := g.checkLocked(ops)
	if err == nil && permit != noPermit {
		g.permits = slices.Delete(g.permits, permit, permit+1)
	}
	return err
}

// noPermit takes the place of an index into Gate.permits if no permit is involved.
const noPermit = -1

// checkLocked returns an error unless the gate allows ops as one transaction. If a permit allows
// them, it also returns that permit's index. The caller must hold g.mu.
func (g *Gate) checkLocked(ops []model.Op) (permit int, err error) {
	switch g.mode {
	case gateController:
		return noPermit, g.checkControllerWrites(ops)
	case gateLab:
		return noPermit, g.checkLabWrites(ops)
	case gateAdmin:
		for i, permitted := range g.permits {
			if slices.EqualFunc(permitted, ops, sameWrite) {
				return i, nil
			}
		}
		return noPermit, g.reject(describeOps(ops), "nobody has confirmed this write")
	default:
		return noPermit, g.reject(describeOps(ops), "kstate only reads here")
	}
}

func (g *Gate) checkControllerWrites(ops []model.Op) error {
	if len(ops) == 0 {
		return g.reject("an empty transaction", "a controller never does that")
	}

	for i := range ops {
		op := &ops[i]

		// A brokerless controller may write its own registration, but not create it as a persistent znode.
		isOwnRegistration := g.brokerPath != "" && op.Path == g.brokerPath
		if isOwnRegistration && (op.Kind != model.OpCreate || op.Ephemeral) {
			continue
		}
		if reason := controllerRejection(op); reason != "" {
			return g.reject(op.String(), "%s", reason)
		}
	}
	return nil
}

// checkLabWrites only validates the paths. It is admitFrame that checks the chroot.
func (g *Gate) checkLabWrites(ops []model.Op) error {
	for i := range ops {
		if err := model.CheckPath(ops[i].Path); err != nil {
			return g.reject(ops[i].String(), "ZooKeeper has no such path: %v", err)
		}
	}
	return nil
}

// sameWrite reports whether a and b agree in every field that matters for their kind of write.
func sameWrite(a, b model.Op) bool {
	if a.Kind != b.Kind || a.Path != b.Path {
		return false
	}
	switch a.Kind {
	case model.OpCreate:
		return a.Ephemeral == b.Ephemeral && a.Sequential == b.Sequential && sameData(a.Data, b.Data)
	case model.OpSet:
		return a.Version == b.Version && sameData(a.Data, b.Data)
	default:
		return a.Version == b.Version
	}
}

// sameData is like bytes.Equal, but treats null data and empty data as different.
func sameData(a, b []byte) bool { return (a == nil) == (b == nil) && bytes.Equal(a, b) }

func describeOps(ops []model.Op) string {
	if len(ops) == 0 {
		return "an empty transaction"
	}

	var parts []string
	for i := range ops {
		parts = append(parts, ops[i].String())
	}
	return strings.Join(parts, "; ")
}

// A writeSet is a bit set of write operations (create, set and delete).
type writeSet uint8

const (
	mayCreate writeSet = 1 << iota
	maySet
	mayDelete
)

// controllerWrites says which kinds of znodes a controller may write, and how.
// Kafka: the callers of KafkaZkClient in KafkaController, its state machines,
// TopicDeletionManager, and ZkAdminManager for the topic requests it serves.
var controllerWrites = map[znode.Kind]writeSet{
	znode.ControllerKind:               mayCreate | mayDelete,
	znode.ControllerEpochKind:          mayCreate | maySet,
	znode.TopicKind:                    mayCreate | maySet | mayDelete,
	znode.TopicPartitionsKind:          mayCreate | mayDelete,
	znode.TopicPartitionKind:           mayCreate | mayDelete,
	znode.PartitionStateKind:           mayCreate | maySet | mayDelete,
	znode.DeleteTopicKind:              mayCreate | mayDelete,
	znode.ReassignPartitionsKind:       maySet | mayDelete,
	znode.PreferredReplicaElectionKind: mayDelete,
	znode.IsrChangeKind:                mayDelete,
	znode.LogDirEventKind:              mayDelete,
	znode.FeatureKind:                  mayCreate | maySet,
	znode.ProducerIDBlockKind:          mayCreate | maySet,
}

var writeSetOf = map[model.OpKind]writeSet{
	model.OpCreate: mayCreate,
	model.OpSet:    maySet,
	model.OpDelete: mayDelete,
}

// controllerRejection returns the reason why a controller may not perform op, or "" if it may.
func controllerRejection(op *model.Op) string {
	write, isWrite := writeSetOf[op.Kind]
	if !isWrite {
		return "it is not a write"
	}
	if err := model.CheckPath(op.Path); err != nil {
		return "ZooKeeper has no such path: " + err.Error()
	}

	ref := znode.ParsePath(op.Path)
	isConfig := ref.Kind == znode.ConfigEntityKind
	isTopicConfig := isConfig && ref.Entity == znode.ConfigTypeTopics
	isUserConfig := isConfig && ref.Entity == znode.ConfigTypeUsers && !strings.Contains(ref.Name, "/")
	isCreate := op.Kind == model.OpCreate

	// Only new topics need a valid name. One that somebody created by hand may have any name.
	if isCreate && (ref.Kind == znode.TopicKind || isTopicConfig) {
		if err := model.ValidateTopicName(ref.Topic); err != nil {
			return err.Error()
		}
	}

	mustBeEphemeral := ref.Kind.Mode() == znode.Ephemeral
	if isCreate && op.Ephemeral != mustBeEphemeral {
		return "a controller creates " + znode.ControllerPath +
			" as an ephemeral znode, and all others as persistent ones"
	}

	if op.Sequential {
		// The path of a config change notification ends in config_change_. The server adds a number.
		if isCreate && op.Path == znode.ConfigChangePath("") {
			return ""
		}
		return "a controller creates sequential znodes only to announce changed settings"
	}

	switch {
	case controllerWrites[ref.Kind]&write != 0:
		return ""
	case isTopicConfig:
		return ""
	case isUserConfig && op.Kind != model.OpDelete:
		return "" // SCRAM credentials
	case op.Kind == model.OpDelete && belowTopic(op.Path):
		return "" // deleting a topic deletes everything below it
	case isCreate && op.Data == nil && isPersistentPath(op.Path):
		return ""
	default:
		return "a controller never does that to this znode"
	}
}

// belowTopic reports whether path lies below a topic's znode.
func belowTopic(path string) bool {
	rest, underTopics := strings.CutPrefix(path, znode.TopicsPath+"/")
	topic, subpath, hasSubpath := strings.Cut(rest, "/")
	return underTopics && hasSubpath && topic != "" && model.CheckPath("/"+subpath) == nil
}

// isPersistentPath reports whether path is one that every broker creates at startup, or an ancestor
// of one.
func isPersistentPath(path string) bool {
	return slices.ContainsFunc(znode.PersistentPaths(), func(p string) bool {
		return p == path || strings.HasPrefix(p, path+"/")
	})
}
