package hold

import "kstate/model/znode"

// operatorRequests tells the operator's own requests apart from those of other clients.
type operatorRequests struct {
	znodes  map[string]bool             // the paths of the request znodes that the operator created
	stepped map[string]*steppedDeletion // by topic; see stepped.go

	hasAsked bool // the operator has made a request since the controller was last idle and not held
}

// OperatorWrites records that the operator is about to create the znodes at paths. It must be
// called before the write.
func (h *Hold) OperatorWrites(paths []string) {
	h.revision++
	h.operator.hasAsked = true

	for _, path := range paths {
		switch znode.ParsePath(path).Kind {
		case znode.DeleteTopicKind, znode.PreferredReplicaElectionKind, znode.ReassignPartitionsKind:
			h.operator.znodes[path] = true
		}
	}
}

// IsOperators reports whether the request at path is the operator's.
func (h *Hold) IsOperators(path string) bool { return h.operator.znodes[path] }

// Disown stops attributing the request at path to the operator, and ends it if it is a stepped deletion. Call
// it when the znode has been deleted or was never created, since any later one belongs to another client.
func (h *Hold) Disown(path string) {
	if h.IsOperators(path) {
		h.revision++
		delete(h.operator.znodes, path)
		delete(h.operator.stepped, znode.ParsePath(path).Topic)
	}
}
