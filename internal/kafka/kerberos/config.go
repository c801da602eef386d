package kerberos

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/jcmturner/gokrb5/v8/config"
	"github.com/jcmturner/gokrb5/v8/iana/etypeID"

	"kstate/internal/util/userfile"
)

// A Config holds the krb5.conf settings that are needed to log in.
type Config struct {
	name          string // the files, for messages
	krb5          *config.Config
	defaultCache  string
	defaultKeytab string
	capaths       map[[2]string][]string // the realms between those of a client and of a service

	lastRoutes sync.Map // by realm, the route of the last answer
}

// aesKeyTypes are the types of session key that are asked for. gokrb5 can't read GSSAPI's tokens for others.
var aesKeyTypes = []int32{etypeID.AES256_CTS_HMAC_SHA1_96, etypeID.AES128_CTS_HMAC_SHA1_96, etypeID.AES256_CTS_HMAC_SHA384_192, etypeID.AES128_CTS_HMAC_SHA256_128}

// ReadConfig reads the Kerberos configuration from files, a path list in the format of KRB5_CONFIG.
// If files is empty, it reads the system's default file if that exists. It doesn't use gokrb5's
// parser, which ignores includes and fails on common settings.
func ReadConfig(files string) (*Config, error) {
	c := &Config{name: files, krb5: config.New(), capaths: map[[2]string][]string{}}
	c.krb5.LibDefaults.DNSLookupKDC, c.krb5.LibDefaults.DefaultTGSEnctypeIDs = true, aesKeyTypes
	if files == "" {
		c.name = systemConfig()
	}
	r := configReader{Config: c, seen: map[string]bool{}}
	for _, name := range filepath.SplitList(c.name) {
		if _, err := os.Stat(name); errors.Is(err, fs.ErrNotExist) && name != files {
			continue
		}
		if err := r.readFile(name); err != nil {
			return nil, err
		}
	}
	return c, nil
}

func systemConfig() string {
	if runtime.GOOS == "windows" {
		return filepath.Join(os.Getenv("ProgramData"), "MIT", "Kerberos5", "krb5.ini")
	}
	return "/etc/krb5.conf"
}

// SetRealm overrides the default realm and replaces that realm's list of KDCs.
func (c *Config) SetRealm(realm string, kdcs []string) {
	c.krb5.LibDefaults.DefaultRealm = realm
	c.ensureRealm(realm).KDC = nil
	for _, kdc := range kdcs {
		c.addKDC(realm, kdc)
	}
}

// DefaultRealm returns the default realm, or "" if none is configured.
func (c *Config) DefaultRealm() string { return c.krb5.LibDefaults.DefaultRealm }

func (c *Config) ensureRealm(name string) *config.Realm {
	at := slices.IndexFunc(c.krb5.Realms, func(r config.Realm) bool { return r.Realm == name })
	if at < 0 {
		at = len(c.krb5.Realms)
		c.krb5.Realms = append(c.krb5.Realms, config.Realm{Realm: name})
	}
	return &c.krb5.Realms[at]
}

func (c *Config) addKDC(realm, address string) {
	address = strings.TrimPrefix(strings.TrimPrefix(address, "tcp/"), "udp/") // Heimdal's form
	if _, _, err := net.SplitHostPort(address); err != nil {
		address = net.JoinHostPort(strings.Trim(address, "[]"), "88")
	}
	r := c.ensureRealm(realm)
	r.KDC = append(r.KDC, address)
}

// A configReader parses krb5.conf files in MIT Kerberos format, where the first value of a repeated
// setting wins.
type configReader struct {
	*Config
	seen map[string]bool // files and settings
}

func (r configReader) first(name string) bool {
	first := !r.seen[name]
	r.seen[name] = true
	return first
}

func (r configReader) readFile(name string) error {
	if !r.first(name) {
		return nil
	}
	text, err := userfile.ReadFile(name)
	if err != nil {
		return fmt.Errorf("cannot read the Kerberos configuration %s: %w", name, err)
	}
	var path []string // the section, and the braces that are open in it
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		key, value, assigns := strings.Cut(line, "=")
		key, value = strings.TrimSpace(key), strings.TrimSpace(value)
		switch {
		case line == "" || line[0] == '#' || line[0] == ';':
		case line[0] == '[':
			section, _, _ := strings.Cut(line[1:], "]")
			path = []string{section}
		case line[0] == '}' && len(path) > 1:
			path = path[:len(path)-1]
		case !assigns:
			if err := r.include(line); err != nil {
				return err
			}
		case value == "" || value[0] == '{': // the brace may be on the next line
			path = append(path, key)
		default:
			r.set(path, key, strings.Trim(strings.Fields(value)[0], `"*`))
		}
	}
	return nil
}

// includedName matches the files of a directory that count, and so leaves out backups.
var includedName = regexp.MustCompile(`^([\w-]+|[^.].*\.conf)$`)

func (r configReader) include(line string) error {
	directive := strings.Fields(line)[0]
	name := strings.TrimSpace(line[len(directive):])
	switch directive {
	case "include":
		return r.readFile(name)
	case "includedir":
		entries, err := os.ReadDir(name)
		if err != nil {
			return fmt.Errorf("cannot read the Kerberos configuration: %w", err)
		}
		for _, e := range entries {
			if e.IsDir() || !includedName.MatchString(e.Name()) {
				continue
			}
			if err := r.readFile(filepath.Join(name, e.Name())); err != nil {
				return err
			}
		}
	}
	return nil
}

func (r configReader) set(path []string, key, value string) {
	if len(path) == 2 && path[0] == "realms" && key == "kdc" {
		r.addKDC(path[1], value)
	}
	if len(path) == 2 && path[0] == "capaths" {
		ends := [2]string{path[1], key}
		r.capaths[ends] = append(r.capaths[ends], value)
	}
	if len(path) != 1 || !r.first(path[0]+" "+key) {
		return
	}
	switch path[0] {
	case "libdefaults":
		r.setDefault(key, value)
	case "domain_realm":
		key = strings.ToLower(key)
		r.krb5.DomainRealm[key] = value
		if below := "." + key; r.krb5.DomainRealm[below] == "" { // a host also stands for its domain
			r.krb5.DomainRealm[below] = value
		}
	}
}

func (r configReader) setDefault(key, value string) {
	switch defaults := &r.krb5.LibDefaults; key {
	case "default_realm":
		defaults.DefaultRealm = value
	case "dns_lookup_kdc":
		defaults.DNSLookupKDC = !slices.Contains([]string{"false", "no", "n", "off", "0"}, strings.ToLower(value))
	case "udp_preference_limit":
		if n, err := strconv.Atoi(value); err == nil {
			defaults.UDPPreferenceLimit = max(n, 1) // 1 means TCP only
		}
	case "default_ccache_name":
		r.defaultCache = value
	case "default_keytab_name":
		r.defaultKeytab = value
	}
}
