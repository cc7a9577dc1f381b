package main

import (
	"archive/tar"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"time"

	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// imageUser is the user and the group of the image. The number is the usual one for "nonroot" in images without a distribution.
const imageUser = 65532

var imageDirs = []tar.Header{
	{Name: "etc/", Mode: 0o755},
	{Name: "etc/printq/", Mode: 0o755},
	{Name: "tmp/", Mode: 0o1777},
	{Name: "usr/", Mode: 0o755},
	{Name: "usr/bin/", Mode: 0o755},
	{Name: "usr/share/", Mode: 0o755},
	{Name: "usr/share/doc/", Mode: 0o755},
	{Name: docDir + "/", Mode: 0o755},
	{Name: "var/", Mode: 0o755},
	{Name: "var/lib/", Mode: 0o755},
	{Name: "var/lib/printq/", Mode: 0o700, Uid: imageUser, Gid: imageUser},
}

// writeImage writes an OCI image layout as a tar file. It also has the manifest.json that docker load looks for.
func (r *release) writeImage(t target, files []file) error {
	image, err := r.image(t, files)
	if err != nil {
		return err
	}
	dir := filepath.Join(r.work, "image-"+t.arch)
	store, err := layout.Write(dir, empty.Index)
	if err != nil {
		return err
	}
	tag := "printq:" + r.version
	names := map[string]string{"org.opencontainers.image.ref.name": r.version, "io.containerd.image.name": "docker.io/library/" + tag}
	if err := store.AppendImage(image, layout.WithAnnotations(names), layout.WithPlatform(v1.Platform{OS: t.os, Architecture: t.arch})); err != nil {
		return err
	}
	if err := writeDockerManifest(store, image, tag); err != nil {
		return err
	}
	var parts []file
	err = fs.WalkDir(os.DirFS(dir), ".", func(name string, e fs.DirEntry, err error) error {
		if err == nil && !e.IsDir() {
			parts = append(parts, file{path: name, source: filepath.Join(dir, name)})
		}
		return err
	})
	if err != nil {
		return err
	}
	return r.out.create(r.name(t)+".oci.tar", func(w io.Writer) error { return r.tar(w, nil, parts) })
}

// image returns an image without a base. It has no CA certificates: they would be those of the machine that builds it, and
// printq needs none unless it fetches documents from public servers.
func (r *release) image(t target, files []file) (v1.Image, error) {
	layer, err := r.layer(files)
	if err != nil {
		return nil, err
	}
	base := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
	base, err = mutate.ConfigFile(base, &v1.ConfigFile{
		OS: t.os, Architecture: t.arch, Created: v1.Time{Time: r.date}, RootFS: v1.RootFS{Type: "layers"},
		Config: v1.Config{
			Entrypoint:   []string{"/usr/bin/printq"},
			Env:          []string{"PATH=/usr/bin", "PRINTQ_DATA=/var/lib/printq", "PRINTQ_SERVER=/var/lib/printq"},
			User:         fmt.Sprintf("%d:%[1]d", imageUser),
			WorkingDir:   "/",
			Volumes:      map[string]struct{}{"/var/lib/printq": {}},
			ExposedPorts: map[string]struct{}{"8631/tcp": {}, "8632/tcp": {}},
			Labels: map[string]string{
				"org.opencontainers.image.title":       "printq",
				"org.opencontainers.image.description": summary,
				"org.opencontainers.image.licenses":    license,
				"org.opencontainers.image.version":     r.version,
				"org.opencontainers.image.revision":    r.commit,
				"org.opencontainers.image.created":     r.date.Format(time.RFC3339),
			},
		},
	})
	if err != nil {
		return nil, err
	}
	return mutate.Append(base, mutate.Addendum{Layer: layer, History: v1.History{Created: v1.Time{Time: r.date}}})
}

func (r *release) layer(files []file) (v1.Layer, error) {
	passwd, err := r.generate("etc/passwd", fmt.Appendf(nil, "printq:x:%d:%[1]d:printq:/var/lib/printq:/sbin/nologin\n", imageUser))
	if err != nil {
		return nil, err
	}
	group, err := r.generate("etc/group", fmt.Appendf(nil, "printq:x:%d:\n", imageUser))
	if err != nil {
		return nil, err
	}
	var content bytes.Buffer
	if err := r.tar(&content, imageDirs, append([]file{passwd, group}, files...)); err != nil {
		return nil, err
	}
	open := func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(content.Bytes())), nil }
	return tarball.LayerFromOpener(open, tarball.WithMediaType(types.OCILayer), tarball.WithCompressedCaching)
}

func writeDockerManifest(store layout.Path, image v1.Image, tag string) error {
	m, err := image.Manifest()
	if err != nil {
		return err
	}
	blob := func(d v1.Descriptor) string { return path.Join("blobs", d.Digest.Algorithm, d.Digest.Hex) }
	text, err := json.Marshal(tarball.Manifest{{Config: blob(m.Config), RepoTags: []string{tag}, Layers: []string{blob(m.Layers[0])}}})
	if err != nil {
		return err
	}
	return store.WriteFile("manifest.json", text, 0o644)
}
