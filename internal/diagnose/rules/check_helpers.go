package rules

import (
	"fmt"

	"kstate/model"
	"kstate/model/finding"
	"kstate/model/znode"
)

// This file has the helpers with which a check writes a finding. The about* functions return a finding that names
// only its subject, ready to be passed to checkPass.reportf.

func aboutPartition(tp model.TopicPartition) finding.Finding {
	return finding.Finding{Partition: tp.String()}
}

func aboutReplica(tp model.TopicPartition, broker int32) finding.Finding {
	return finding.Finding{Partition: tp.String(), Broker: &broker}
}

func aboutBroker(id int32) finding.Finding { return finding.Finding{Broker: &id} }

// aboutZnode returns a finding about the znode at path. If the znode belongs to a topic or partition,
// the finding names that too.
func aboutZnode(path string) finding.Finding {
	ref := znode.ParsePath(path)
	if ref.Kind == znode.PartitionStateKind || ref.Kind == znode.TopicPartitionKind {
		return finding.Finding{Path: path, Partition: ref.TopicPartition().String()}
	}
	return finding.Finding{Path: path, Topic: ref.Topic}
}

// partitionOf returns the partition that f is about. The finding must have one.
func partitionOf(f *finding.Finding) model.TopicPartition {
	subject := f.About()
	return model.TP(subject.Topic, subject.Partition)
}

// appendDetails appends the formatted details to f.Text and returns f. It saves the original text in
// f.Headline, which the dashboard shows when a cause and its first effect share a line.
func appendDetails(f *finding.Finding, format string, args ...any) *finding.Finding {
	headlineLen := len(f.Text)
	f.Text += fmt.Sprintf(format, args...)
	f.Headline = f.Text[:headlineLen]
	return f
}
