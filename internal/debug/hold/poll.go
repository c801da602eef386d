package hold

import "kstate/model"

// Poll is one reading of what a held step was decided on. It sets no watch.
type Poll struct {
	demand    int  // see news.wanted
	ofBrokers bool // it reads their registrations
	paths     []string

	succeeded  bool
	registered map[int32]int64 // broker epochs by id
	brokers    []model.Broker  // those whose registration is valid
	znodes     []model.Znode   // in the order of paths
}

// Read carries out the look with a function that performs calls to ZooKeeper. Any goroutine may call it.
func (l *Poll) Read(perform func(model.Step) model.Result) {
	if l.ofBrokers {
		l.registered, l.brokers = registrations(perform)
		if l.registered == nil {
			return
		}
	}
	l.znodes, l.succeeded = readZnodes(perform, l.paths)
}

const pollPurpose = "look"

// registrations returns the epoch of each registered broker, and the valid registrations. Both are nil if ZooKeeper
// does not tell.
func registrations(perform func(model.Step) model.Result) (epochs map[int32]int64, brokers []model.Broker) {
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

// readZnodes fails unless ZooKeeper tells of each znode whether it exists.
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
