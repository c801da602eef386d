package state

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strconv"
	"strings"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// A ZnodeError describes an unreadable znode: either its read failed, or it is unparsable.
type ZnodeError struct {
	Path       string
	Err        string // what failed and why, including the path
	Problem    string // the same without the path; set if the content is at fault
	Field      string // the field that has the problem, or empty if it is the whole content
	ReadFailed bool   // reading the znode failed, for example with NoAuth
	Failed     bool   // ReadFailed, but not for lack of permission; only a tree file has such znodes
	Version    int32  // the znode's data version, unless ReadFailed
	NotJSON    bool   // the content is not JSON, which Kafka often treats like an empty znode
	Ignored    bool   // the znode is a config that Kafka treats as empty instead of failing
}

// NewZnodeError returns a ZnodeError for an error caused by the znode at path.
func NewZnodeError(path string, err error) ZnodeError {
	znodeErr := ZnodeError{Path: path, Err: err.Error()}
	if decodeErr, ok := errors.AsType[*znode.DecodeError](err); ok && decodeErr.Path == path {
		znodeErr.Problem = decodeErr.Problem()
		znodeErr.Field = decodeErr.Field
		znodeErr.NotJSON = decodeErr.Category == znode.NotJSON
	}
	return znodeErr
}

// HiddenByKafka reports whether e is a harmless permission error on a znode that kstate doesn't
// need. Such errors are normal with zookeeper.set.acl, which lets only the brokers read znodes such
// as /config/brokers and /config/users.
func (e ZnodeError) HiddenByKafka() bool {
	return e.ReadFailed && !e.Failed && FactsAt(e.Path)&AllFacts == 0
}

// Short returns the error message for use where the path is already shown.
func (e ZnodeError) Short() string { return text.Printable(cmp.Or(e.Problem, e.Err)) }

// ZnodeErrors returns an error for each unreadable znode, sorted by path.
func (s *Cluster) ZnodeErrors() []ZnodeError {
	byPath := func(a, b ZnodeError) int { return cmp.Compare(a.Path, b.Path) }
	return slices.SortedFunc(maps.Values(s.znodeErrors), byPath)
}

// ZnodeError returns the read or decode error for the znode at path, if any.
func (s *Cluster) ZnodeError(path string) (ZnodeError, bool) {
	znodeErr, ok := s.znodeErrors[path]
	return znodeErr, ok
}

// Refused reports whether every attempt to read a znode's content failed, so that nothing is known
// about the cluster.
func (s *Cluster) Refused() bool { return s.unreadableCount > 0 && !s.readAnyContent }

// recordRead clears any earlier error for z and records a new one if z could not be read.
func (s *Cluster) recordRead(kind znode.Kind, z *model.Znode) {
	if old, ok := s.znodeErrors[z.Path]; ok {
		if old.ReadFailed {
			s.unreadableCount--
		}
		delete(s.znodeErrors, z.Path)
	}

	switch {
	case z.Missing:
		// There was nothing to read.
	case z.Err != "":
		s.unreadableCount++
		s.znodeErrors[z.Path] = ZnodeError{
			Path:       z.Path,
			Err:        "znode " + z.Path + " cannot be read: " + z.Err,
			ReadFailed: true,
			Failed:     z.Code != model.CodeNoAuth,
		}
	case !isContainer(kind):
		s.readAnyContent = true
	}
}

// isContainer reports whether znodes of this kind serve only as parents. A successful read of such
// a znode doesn't show that the cluster is readable, because parents often have looser ACLs than
// their children.
func isContainer(kind znode.Kind) bool {
	switch kind {
	case znode.UnknownKind, znode.RootKind, znode.ConsumersKind, znode.BrokersKind,
		znode.AdminKind, znode.ConfigKind, znode.ClusterKind:
		return true
	}
	return false
}

func (s *Cluster) recordError(path string, err error) { s.znodeErrors[path] = NewZnodeError(path, err) }

// checkBrokerZnodeName records an error for a child of /brokers/ids whose name is not a number. No
// controller can start while such a znode exists.
func (s *Cluster) checkBrokerZnodeName(z *model.Znode) {
	name, ok := strings.CutPrefix(z.Path, znode.BrokerIDsPath+"/")
	if !ok || z.Missing || z.Err != "" || strings.Contains(name, "/") {
		return
	}
	if _, err := strconv.ParseInt(name, 10, 32); err == nil {
		return // Kafka reads 01 as 1
	}

	const problem = "its name is not a broker id. No controller can start until you delete it"
	s.znodeErrors[z.Path] = ZnodeError{
		Path:    z.Path,
		Err:     "znode " + text.Printable(z.Path) + ": " + problem,
		Problem: problem,
	}
}
