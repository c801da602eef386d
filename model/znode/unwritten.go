package znode

import "kstate/model"

// The marker of a stepped deletion (see frame.Pause.Stepped) is not written to ZooKeeper until the
// operator has confirmed the loss of the records. Until then, the controller and the dashboard get
// a stand-in for it.

// UnwrittenVersion is the version of a stand-in. ZooKeeper counts from 0.
const UnwrittenVersion int32 = -1

// UnwrittenText describes a stand-in to the operator.
const UnwrittenText = "not written yet: until you confirm NO WAY BACK, the request exists only in this kstate"

// UnwrittenMarker returns the stand-in for the marker of a deletion that was requested at the given time.
func UnwrittenMarker(topic string, at int64) model.Znode {
	return model.Znode{Path: DeleteTopicPath(topic), Stat: model.Stat{Ctime: at, Mtime: at, Version: UnwrittenVersion}}
}

// IsUnwritten reports whether the znode with the given path and version is a stand-in.
func IsUnwritten(path string, version int32) bool {
	return version == UnwrittenVersion && ParentPath(path) == DeleteTopicsPath
}
