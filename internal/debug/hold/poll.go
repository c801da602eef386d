package hold

import (
	"kstate/model"
	"kstate/model/znode"
)

// pollPurpose labels a poll's ZooKeeper calls.
const pollPurpose = "look"

// A Poll is a single read of the znodes that a paused controller's pending step depends on. It sets
// no watches.
type Poll struct {
	// What to read. Hold.NextPoll sets these fields.
	generation   int      // tells whether the results are still wanted; see pollState
	readsBrokers bool     // read the broker registrations
	paths        []string // the other znodes to read

	// The results. Read sets these fields.
	succeeded    bool
	brokerEpochs map[int32]int64 // by broker ID
	brokers      []model.Broker  // the brokers whose registration is valid
	znodes       []model.Znode   // in the order of paths
}

// Read runs the poll, using perform to make the ZooKeeper calls. It may be called from any goroutine.
func (p *Poll) Read(perform func(model.Step) model.Result) {
	if p.readsBrokers {
		p.brokerEpochs, p.brokers = readRegistrations(perform)
		if p.brokerEpochs == nil {
			return
		}
	}
	p.znodes, p.succeeded = readZnodes(perform, p.paths)
}

// readRegistrations reads the broker registrations from ZooKeeper. It returns the epoch of every registered
// broker and the brokers whose registrations could be decoded. Both results are nil if a read fails.
func readRegistrations(perform func(model.Step) model.Result) (epochs map[int32]int64, brokers []model.Broker) {
	listOp := model.Op{Kind: model.OpChildren, Path: znode.BrokerIDsPath}
	listing := perform(&model.Call{Purpose: pollPurpose, Ops: []model.Op{listOp}})
	if listing.Failure() != "" {
		return nil, nil
	}

	var ids []int32
	var paths []string
	for _, name := range listing.Ops[0].Children {
		if id, ok := znode.ParseID(name); ok {
			ids = append(ids, id)
			paths = append(paths, znode.BrokerIDPath(id))
		}
	}
	znodes, ok := readZnodes(perform, paths)
	if !ok {
		return nil, nil
	}

	epochs = map[int32]int64{}
	for i, z := range znodes {
		if z.Missing {
			continue // The broker has gone down since the list was read.
		}

		// A broker's epoch is the zxid that created its registration.
		epochs[ids[i]] = z.Stat.Czxid
		if registration, err := znode.DecodeBroker(z.Path, z.Data); err == nil {
			broker := registration.Broker
			broker.ID = ids[i]
			broker.Epoch = z.Stat.Czxid
			brokers = append(brokers, broker)
		}
	}
	return epochs, brokers
}

// readZnodes reads the znodes at paths, marking those that don't exist as missing. ok is false if
// any read fails for another reason.
func readZnodes(perform func(model.Step) model.Result, paths []string) (znodes []model.Znode, ok bool) {
	if len(paths) == 0 {
		return nil, true
	}

	call := &model.Call{Purpose: pollPurpose}
	for _, path := range paths {
		call.Ops = append(call.Ops, model.Op{Kind: model.OpGet, Path: path})
	}
	results := perform(call).Ops
	if len(results) != len(paths) {
		return nil, false
	}

	for i, r := range results {
		missing := r.Code == model.CodeNoNode
		if r.Code != model.CodeOK && !missing {
			return nil, false
		}
		znodes = append(znodes, model.Znode{Path: paths[i], Data: r.Data, Stat: r.Stat, Missing: missing})
	}
	return znodes, true
}
