package words

import (
	"testing"

	"kstate/model"
)

func TestClusterFlagsOfACopyNeverNameTheLiveCluster(t *testing.T) {
	const live ClusterFlags = " --zookeeper zk:2281 --properties server.properties"
	texts{
		{live.Of(&model.Frame{Mode: model.AdminMode}), string(live)},
		{live.Of(&model.Frame{Mode: model.LabMode, Source: "copy", Address: "127.0.0.1:4281"}), " --zookeeper 127.0.0.1:4281"},
		{live.Of(&model.Frame{Mode: model.ReplayMode}), " --zookeeper ..."},
		{ClusterFlags("").Of(&model.Frame{Mode: model.ObserveMode, Source: "zk:2181"}), " --zookeeper zk:2181"},
	}.check(t)
}
