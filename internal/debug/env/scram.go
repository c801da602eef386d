package env

import (
	"fmt"

	"kstate/internal/kafka/security"
	"kstate/internal/kafka/wire"
	"kstate/model"
	"kstate/model/znode"
)

// scramUsers reads and writes users' SCRAM credentials in ZooKeeper. A user's config znode has one
// setting per mechanism, such as SCRAM-SHA-256. Errors from these methods never contain a credential.
type scramUsers struct {
	do zkCaller
}

func scramPath(user string) string { return userConfigPath(sanitize(user)) }

// readConfig returns user's config and the version of its znode. The map is nil if the znode doesn't exist.
func (s scramUsers) readConfig(user string) (map[string]string, int32, error) {
	path := scramPath(user)
	znodes, err := model.ReadZnodes(s.do, "get_credentials", path)
	if err != nil {
		return nil, 0, err
	}
	node := znodes[0]
	if node.Missing {
		return nil, 0, nil
	}

	config, err := znode.DecodeConfig(path, node.Data)
	if err != nil {
		// Don't wrap err, which could quote a credential.
		return nil, 0, fmt.Errorf("%s cannot be read", path)
	}
	return config, node.Stat.Version, nil
}

// credential looks up user's SCRAM credential, to authenticate a client. It returns false if the
// user has none for the mechanism. Kafka: ScramCredentialUtils, CredentialProvider.
func (s scramUsers) credential(user string, mechanism security.Mechanism) (security.ScramCredential, bool, error) {
	config, _, err := s.readConfig(user)
	if err != nil {
		return security.ScramCredential{}, false, err
	}
	encoded, ok := config[string(mechanism)]
	if !ok {
		return security.ScramCredential{}, false, nil
	}

	credential, err := security.DecodeScramCredential(encoded)
	if err != nil {
		return credential, false, fmt.Errorf("%s, %s: %w", scramPath(user), mechanism, err)
	}
	return credential, true, nil
}

// alter updates user's SCRAM credentials and notifies the brokers of the change. An empty string
// deletes the credential for that mechanism. It returns the error code and message for the client.
// Kafka: AdminZkClient.changeConfigs.
func (s scramUsers) alter(user string, credentials map[security.Mechanism]string) (model.KafkaError, string) {
	config, version, err := s.readConfig(user)
	if err != nil {
		return model.ErrUnknownServerError, err.Error()
	}
	write := model.Op{Kind: model.OpSet, Path: scramPath(user), Version: version}
	if config == nil {
		write.Kind = model.OpCreate
		config = map[string]string{}
	}

	for mechanism, credential := range credentials {
		key := string(mechanism)
		if credential != "" {
			config[key] = credential
			continue
		}
		if _, exists := config[key]; !exists {
			return wire.ErrResourceNotFound, "Attempt to delete a user credential that does not exist"
		}
		delete(config, key)
	}
	write.Data = znode.EncodeConfig(config)

	// Create the change notification in the same transaction, so that brokers can't miss the change.
	notifyBrokers := model.Op{
		Kind:       model.OpCreate,
		Sequential: true,
		Path:       znode.ConfigChangePath(""),
		Data:       znode.EncodeConfigChange(znode.ConfigTypeUsers + "/" + sanitize(user)),
	}
	result := s.do(&model.Call{Purpose: "set_credentials", Atomic: true, Ops: []model.Op{write, notifyBrokers}})
	if code := firstErrorCode(result); code != model.CodeOK {
		return model.ErrUnknownServerError, fmt.Sprintf("write %s: ZooKeeper answered %s", write.Path, code)
	}
	return model.ErrNone, ""
}
