// Package znode knows how Kafka lays out its data in ZooKeeper. A type or function belongs here if it
// builds or recognizes a path, or converts a znode's data. It never talks to ZooKeeper.
//
// Functions such as [TopicPath] build paths, and [ParsePath] turns a path into a [Ref], which has the
// znode's [Kind]. Pairs such as [DecodePartitionState] and [EncodePartitionState] convert the data.
// The decoders accept exactly what Kafka accepts, and the encoders write Kafka's bytes.
//
// A znode is unparsable if its content is wrong, which a [DecodeError] explains. It is unreadable if
// it is unparsable or its read failed.
//
// Some znodes hold passwords or another application's data. [IsSensitivePath], [IsSecret] and
// [HasForeignData] say what must not be shown or copied.
package znode
