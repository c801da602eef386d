package engine

import (
	"kstate/model"
	"kstate/model/znode"
)

// This file has the operations of testdata/scenarios/zk_operations.json on /controller and /controller_epoch.
// Each zkX function prepares the znodes that a case gives, calls the engine's ZooKeeper client (f.zk), and
// returns the results that a case may expect. Its comment shows a sample case. See cases_zkops_test.go.

// zkSetControllerEpoch sends the same conditional write of /controller_epoch twice, to show that only the
// first can succeed. A case expects both results ("codes") or only the first ("code"). "value" is the epoch
// afterwards.
//
//	given:  {"expected_version": 0, "value": 1}
//	expect: {"codes": ["OK version 1", "BADVERSION"], "value": 1}
func zkSetControllerEpoch(f *fixture, c *zkCase) (Object, error) {
	given := struct {
		Exists          bool
		ExpectedVersion int32 `json:"expected_version"`
		Value           int32
	}{Exists: true} // unless the case says otherwise
	c.readGiven(f.t, &given)
	if !given.Exists {
		f.deleteZnode(znode.ControllerEpochPath)
	}

	write := model.Op{
		Kind:    model.OpSet,
		Path:    znode.ControllerEpochPath,
		Version: given.ExpectedVersion,
		Data:    znode.EncodeControllerEpoch(given.Value),
	}
	first, second, err := performTwice(f, write)
	if err != nil {
		return nil, err
	}

	codes := []string{describeWrite(first.Code, first.Stat.Version), describeWrite(second.Code, second.Stat.Version)}
	results := Object{"code": codes[0], "codes": codes}
	if f.exists(znode.ControllerEpochPath) {
		results["value"], _, err = f.zk.getControllerEpoch()
	}
	return results, err
}

// zkCreateControllerEpoch likewise tries twice to create /controller_epoch, by default with epoch 0.
//
//	given:  {"exists": false}
//	expect: {"codes": ["OK", "NODEEXISTS"], "value": 0}
func zkCreateControllerEpoch(f *fixture, c *zkCase) (Object, error) {
	given := struct {
		Exists bool
		Value  int32
	}{Exists: true} // unless the case says otherwise
	c.readGiven(f.t, &given)
	if !given.Exists {
		f.deleteZnode(znode.ControllerEpochPath)
	}

	create := model.Op{Kind: model.OpCreate, Path: znode.ControllerEpochPath, Data: znode.EncodeControllerEpoch(given.Value)}
	first, second, err := performTwice(f, create)
	if err != nil {
		return nil, err
	}

	codes := []string{first.Code.String(), second.Code.String()}
	epoch, _, err := f.zk.getControllerEpoch()
	return Object{"code": codes[0], "codes": codes, "value": epoch}, err
}

func performTwice(f *fixture, write model.Op) (first, second model.OpResult, err error) {
	first, err = f.performOp("write_controller_epoch", write)
	if err == nil {
		second, err = f.performOp("write_controller_epoch", write)
	}
	return first, second, err
}

// zkRegisterController runs the controller election, a transaction that creates /controller and raises the
// epoch. Losing it is an error, so "won" is true whenever there are results.
//
//	given:  {"controller_exists": false, "epoch": 1, "epoch_version": 0, "id": 1}
//	expect: {"epoch": 2, "epoch_version": 1, "controller": 1}
func zkRegisterController(f *fixture, c *zkCase) (Object, error) {
	var given struct {
		ID               int32
		ControllerExists bool   `json:"controller_exists"`
		Epoch            *int32 // nil if /controller_epoch is missing
		EpochVersion     int32  `json:"epoch_version"`

		TransactionError string `json:"transaction"` // if set, the code that the transaction returns
		HolderAfterError string `json:"holder"`      // who has /controller despite that error: "self" or nobody
	}
	c.readGiven(f.t, &given)

	f.cfg.ID = given.ID
	if given.Epoch == nil {
		f.deleteZnode(znode.ControllerEpochPath)
	} else {
		f.putZnodeWithVersion(znode.ControllerEpochPath, znode.EncodeControllerEpoch(*given.Epoch), given.EpochVersion)
	}
	if given.ControllerExists {
		rival := given.ID + 1
		f.putZnode(znode.ControllerPath, ControllerZnode(rival))
	}
	if given.TransactionError != "" {
		takesEffect := given.HolderAfterError == "self"
		f.failNextTransaction(mustParse(f.t, model.ParseCode, given.TransactionError), takesEffect)
	}

	epoch, version, err := f.zk.registerControllerAndIncrementControllerEpoch()
	if err != nil {
		return nil, err
	}

	id, err := f.zk.getControllerId()
	return Object{"won": true, "epoch": epoch, "epoch_version": version, "controller": id}, err
}

// failNextTransaction makes the first of a transaction's two operations return code. The transaction may
// take effect nonetheless, as when the error comes from a retry after a lost response.
func (f *fixture) failNextTransaction(code model.Code, takesEffect bool) {
	f.intercept = func(call *model.Call) *model.Result {
		if !call.Atomic {
			return nil
		}
		f.intercept = nil
		if takesEffect {
			f.world.Perform(call)
		}
		return &model.Result{Ops: []model.OpResult{{Code: code}, {Code: model.CodeRuntimeInconsistency}}}
	}
}

// zkDeleteController deletes /controller if /controller_epoch has the expected version. The version that it
// really has, "controller_epoch_version", is set for all operations by zkCase.newFixture.
//
//	given:  {"controller_epoch_version": 3, "expected_version": 2}
//	expect: {"error": "CONTROLLER_MOVED", "exists": true}
func zkDeleteController(f *fixture, c *zkCase) (Object, error) {
	var given struct {
		ExpectedVersion int32 `json:"expected_version"`
	}
	c.readGiven(f.t, &given)
	f.putZnode(znode.ControllerPath, ControllerZnode(1))

	err := f.zk.deleteController(given.ExpectedVersion)

	return Object{"exists": f.exists(znode.ControllerPath)}, err
}
