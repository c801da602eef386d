package drill

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"

	"kstate/model/znode"
)

// moveController forces a controller election by deleting /controller, as kstate controller move does.
func (h *harness) moveController() {
	if h.znodeExists(znode.ControllerPath) {
		must(h.t, h.zk.remove(znode.ControllerPath))
	}
}

// makeStandIn lets a broker stand in for the lab's controller, if that is the controller. The controller then hangs
// and dies with the broker, and the advice comes from exports that name the broker as the controller.
func (h *harness) makeStandIn(id int32) {
	if !h.isBroker(h.readState().controller) && h.isRegistered(id) {
		h.standIn = id
	}
}

// followStandIn makes the lab's controller share the fate of its stand-in.
func (h *harness) followStandIn() {
	if h.standIn == noBroker {
		return
	}

	hasLostRole := !h.isRegistered(h.standIn) || !h.znodeExists(znode.ControllerPath)
	switch {
	case hasLostRole:
		h.killController()
	case h.paused[h.standIn] && !h.controllerHangs:
		h.cluster.holdController(0, nil)
		h.controllerHangs = true
	case !h.paused[h.standIn] && h.controllerHangs:
		h.cluster.holdController(0, nil)()
		h.controllerHangs = false
	}
}

// saveExportWithController takes the output of kstate export, makes the given broker the controller
// in it, and saves it. It returns the file's path.
func (h *harness) saveExportWithController(export string, controller int32) string {
	// Leave all values undecoded, because a zxid doesn't fit into a float64.
	var document map[string]json.RawMessage
	must(h.t, json.Unmarshal([]byte(export), &document))
	var znodes []map[string]json.RawMessage
	must(h.t, json.Unmarshal(document["znodes"], &znodes))

	// A znode's data is exported as a string, so this JSON gets encoded twice.
	controllerData := h.toJSON(map[string]any{"version": 1, "brokerid": controller, "timestamp": "1"})
	for _, fields := range znodes {
		if slices.Equal(fields["path"], h.toJSON(znode.ControllerPath)) {
			fields["data"] = h.toJSON(string(controllerData))
		}
	}
	document["znodes"] = h.toJSON(znodes)

	path := filepath.Join(h.t.TempDir(), "tree.json")
	must(h.t, os.WriteFile(path, h.toJSON(document), 0o600))
	return path
}

func (h *harness) toJSON(value any) []byte {
	data, err := json.Marshal(value)
	must(h.t, err)
	return data
}
