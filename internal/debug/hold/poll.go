package hold

import "kstate/model"

// A Poll is a single read of the znodes that a pending step depends on. It sets no watches.
type Poll struct {
	generation   int  // see pollState.generation
	readsBrokers bool // it reads their registrations
	paths        []string

	succeeded    bool
	brokerEpochs map[int32]int64 // broker epochs by id
	brokers      []model.Broker  // those whose registration is valid
	znodes       []model.Znode   // in the order of paths
}

// Read runs the poll, using the given function to make the ZooKeeper calls. It may be called from
// any goroutine.
func (l *Poll) Read(perform func(model.Step) model.Result) {
	if l.readsBrokers {
		l.brokerEpochs, l.brokers = readRegistrations(perform)
		if l.brokerEpochs == nil {
			return
		}
	}
	l.znodes, l.succeeded = readZnodes(perform, l.paths)
}

const pollPurpose = "look"

// readRegistrations reads the broker registrations from ZooKeeper. It returns the epoch of every registered
// broker and the brokers whose registrations could be decoded. Both results are nil if a read fails.
func readRegistrations(perform func(model.Step) model.Result) (epochs map[int32]int64, brokers []model.Broker) {
	listed := perform(&model.Call{Purpose: pollPurpose, Ops: []model.Op{{Kind: model.OpChildren, Path: model.BrokerIDsPath}}})
	if listed.Failure() != "" {
		return nil, nil
	}
	var ids []int32
	var paths []string
	for _, name := range listed.Ops[0].Children {
		if id, ok := model.ParseID(name); ok {
			ids = append(ids, id)
			paths = append(paths, model.BrokerIDPath(id))
		}
	}
	found, ok := readZnodes(perform, paths)
	if !ok {
		return nil, nil
	}
	epochs = map[int32]int64{}
	for i, z := range found {
		if z.Missing { // it has gone since the list was read
			continue
		}
		epochs[ids[i]] = z.Stat.Czxid
		if registration, err := model.DecodeBroker(z.Path, z.Data); err == nil {
			b := registration.Broker
			b.ID = ids[i]
			b.Epoch = z.Stat.Czxid
			brokers = append(brokers, b)
		}
	}
	return epochs, brokers
}

// readZnodes reads the znodes at paths, marking those that don't exist as missing. ok is false if
// any read fails for another reason.
func readZnodes(perform func(model.Step) model.Result, paths []string) (found []model.Znode, ok bool) {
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
		if r.Code != model.CodeOK && r.Code != model.CodeNoNode {
			return nil, false
		}
		found = append(found, model.Znode{Path: paths[i], Data: r.Data, Stat: r.Stat, Missing: r.Code == model.CodeNoNode})
	}
	return found, true
}
