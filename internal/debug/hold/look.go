package hold

import "kstate/model"

// Look is one reading of what a held step was decided on. It sets no watch.
type Look struct {
	demand    int  // see news.wanted
	ofBrokers bool // it reads their registrations
	paths     []string

	succeeded  bool
	registered map[int32]int64 // broker epochs by id
	znodes     []model.Znode   // in the order of paths
}

// Read carries out the look with a function that performs calls to ZooKeeper. Any goroutine may call it.
func (l *Look) Read(perform func(model.Step) model.Result) {
	if l.ofBrokers {
		l.registered = registrations(perform)
		if l.registered == nil {
			return
		}
	}
	l.znodes, l.succeeded = readZnodes(perform, model.OpGet, l.paths)
}

const lookPurpose = "look"

// registrations returns the epoch of each registered broker, or nil if ZooKeeper does not tell.
func registrations(perform func(model.Step) model.Result) map[int32]int64 {
	listed := perform(&model.Call{Purpose: lookPurpose, Ops: []model.Op{{Kind: model.OpChildren, Path: model.BrokerIDsPath}}})
	if listed.Failure() != "" {
		return nil
	}
	var ids []int32
	var paths []string
	for _, name := range listed.Ops[0].Children {
		if id, ok := model.ParseID(name); ok {
			ids = append(ids, id)
			paths = append(paths, model.BrokerIDPath(id))
		}
	}
	found, ok := readZnodes(perform, model.OpExists, paths)
	if !ok {
		return nil
	}
	epochs := map[int32]int64{}
	for i, z := range found {
		if !z.Missing { // it may have gone since the list was read
			epochs[ids[i]] = z.Stat.Czxid
		}
	}
	return epochs
}

// readZnodes fails unless ZooKeeper tells of each znode whether it exists.
func readZnodes(perform func(model.Step) model.Result, kind model.OpKind, paths []string) (found []model.Znode, ok bool) {
	if len(paths) == 0 {
		return nil, true
	}
	call := &model.Call{Purpose: lookPurpose}
	for _, path := range paths {
		call.Ops = append(call.Ops, model.Op{Kind: kind, Path: path})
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
