package env

import (
	"fmt"

	"kstate/internal/kafka/security"
	"kstate/internal/kafka/wire"
	"kstate/model"
)

// scramUsers reads and writes users' SCRAM credentials in ZooKeeper. Its errors never contain a credential.
type scramUsers struct {
	do func(*model.Call) model.Result
}

func scramPath(user string) string {
	return model.ConfigEntityPath(model.ConfigTypeUsers, sanitize(user))
}

// config returns user's config and the version of its znode. The map is nil if the znode doesn't exist.
func (s scramUsers) config(user string) (map[string]string, int32, error) {
	path := scramPath(user)
	z, err := model.ReadZnodes(s.do, "get_credentials", path)
	if err != nil || z[0].Missing {
		return nil, 0, err
	}
	config, err := model.DecodeConfig(path, z[0].Data)
	if err != nil {
		return nil, 0, fmt.Errorf("%s cannot be read", path) // err could contain a credential
	}
	return config, z[0].Stat.Version, nil
}

// credential looks up user's SCRAM credential for mechanism m, to authenticate a client.
// Kafka: ScramCredentialUtils, CredentialProvider.
func (s scramUsers) credential(user string, m security.Mechanism) (security.ScramCredential, bool, error) {
	config, _, err := s.config(user)
	text, ok := config[string(m)]
	if err != nil || !ok {
		return security.ScramCredential{}, false, err
	}
	c, err := security.DecodeScramCredential(text)
	if err != nil {
		return c, false, fmt.Errorf("%s, %s: %w", scramPath(user), m, err)
	}
	return c, true, nil
}

// alter updates user's SCRAM credentials and notifies the brokers of the change. An empty string
// deletes the credential for that mechanism. Kafka: AdminZkClient.changeConfigs.
func (s scramUsers) alter(user string, credentials map[security.Mechanism]string) (model.KafkaError, string) {
	config, version, err := s.config(user)
	if err != nil {
		return model.ErrUnknownServerError, err.Error()
	}
	write := model.Op{Kind: model.OpSet, Path: scramPath(user), Version: version}
	if config == nil {
		write.Kind, config = model.OpCreate, map[string]string{}
	}
	for m, credential := range credentials {
		_, has := config[string(m)]
		switch {
		case credential != "":
			config[string(m)] = credential
		case has:
			delete(config, string(m))
		default:
			return wire.ErrResourceNotFound, "Attempt to delete a user credential that does not exist"
		}
	}
	write.Data = model.EncodeConfig(config)
	announce := model.Op{Kind: model.OpCreate, Sequential: true, Path: model.ConfigChangePath(""),
		Data: model.EncodeConfigChange(model.ConfigTypeUsers + "/" + sanitize(user))}
	r := s.do(&model.Call{Purpose: "set_credentials", Atomic: true, Ops: []model.Op{write, announce}})
	if code := firstErrorCode(r); code != model.CodeOK {
		return model.ErrUnknownServerError, fmt.Sprintf("write %s: ZooKeeper answered %s", write.Path, code)
	}
	return model.ErrNone, ""
}
