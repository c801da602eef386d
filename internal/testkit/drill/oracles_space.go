package drill

import (
	"fmt"
	"slices"

	"kstate/model"
)

// copyToSmallDisk makes a topic's first partition larger than the disks of a broker, and asks kstate to add a replica
// there. Whatever kstate does must fit (CopyFits). The disks then get their size back.
func (r *round) copyToSmallDisk(topic string, id int32) {
	const diskBytes = 100_000

	tp := model.TP(topic, 0)
	p := r.readState().partitions[tp]
	simulated, ok := r.cluster.(simulatedCluster)
	if !ok || !r.isResponsive(id) || slices.Contains(p.replicas, id) {
		return
	}

	written, acked := r.write(p.leader, tp, 2*diskBytes)
	if !acked {
		return
	}
	r.acked.add(written)

	simulated.setDiskBytes(id, diskBytes)
	defer simulated.setDiskBytes(id, 0)

	result := r.runKstate([]string{
		"reassign", "--topic", topic, "--partition", "0", "--replicas", fmt.Sprint(model.JoinIDs(p.replicas), ",", id),
		"--yes", "--zookeeper", r.zkConnect,
	})
	r.logf("reassign: %v", result)
	r.settle()

	used := simulated.fullestDirBytes(id)
	r.expect(CopyFits, used <= diskBytes,
		"broker %d has %d bytes on a disk of %d, after %v", id, used, diskBytes, result)
}
