package check

import (
	"bytes"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"sigs.k8s.io/json"
	"sigs.k8s.io/kustomize/api/krusty"
	"sigs.k8s.io/kustomize/kyaml/filesys"
	"sigs.k8s.io/yaml"
)

// kinds maps the kinds in the manifests to their Go types. The manifests must have no other
// fields.
var kinds = map[string]func() any{
	"v1 Namespace":                       func() any { return &corev1.Namespace{} },
	"v1 ConfigMap":                       func() any { return &corev1.ConfigMap{} },
	"v1 Service":                         func() any { return &corev1.Service{} },
	"apps/v1 Deployment":                 func() any { return &appsv1.Deployment{} },
	"apps/v1 StatefulSet":                func() any { return &appsv1.StatefulSet{} },
	"policy/v1 PodDisruptionBudget":      func() any { return &policyv1.PodDisruptionBudget{} },
	"networking.k8s.io/v1 NetworkPolicy": func() any { return &networkingv1.NetworkPolicy{} },
}

// cluster holds the resources that kustomize makes from the folder.
type cluster struct {
	namespace *corev1.Namespace
	services  map[string]*corev1.Service
	settings  map[string]*corev1.ConfigMap
	pods      map[string]corev1.PodTemplateSpec // by the workload's name
	sets      map[string]*appsv1.StatefulSet
	policies  []*networkingv1.NetworkPolicy
	budgets   []*policyv1.PodDisruptionBudget
}

func build(t *testing.T) *cluster {
	t.Helper()
	return buildFrom(t, filesys.MakeFsOnDisk(), "..")
}

func buildFrom(t *testing.T, files filesys.FileSystem, folder string) *cluster {
	t.Helper()
	made, err := krusty.MakeKustomizer(krusty.MakeDefaultOptions()).Run(files, folder)
	if err != nil {
		t.Fatal(err)
	}
	c := &cluster{
		services: map[string]*corev1.Service{}, settings: map[string]*corev1.ConfigMap{},
		pods: map[string]corev1.PodTemplateSpec{}, sets: map[string]*appsv1.StatefulSet{},
	}
	for _, r := range made.Resources() {
		text, err := r.AsYAML()
		if err != nil {
			t.Fatal(err)
		}
		o, err := decode(text)
		if err != nil {
			t.Fatalf("%s: %v", r.CurId(), err)
		}
		c.add(o)
	}
	return c
}

func decode(document []byte) (any, error) {
	var head struct{ APIVersion, Kind string }
	if err := yaml.Unmarshal(document, &head); err != nil {
		return nil, err
	}
	kind := head.APIVersion + " " + head.Kind
	if kinds[kind] == nil {
		return nil, fmt.Errorf("a %s is not expected", kind)
	}
	o := kinds[kind]()
	text, err := yaml.YAMLToJSONStrict(document)
	if err != nil {
		return nil, err
	}
	unknown, err := json.UnmarshalStrict(text, o) // like the API server, distinguishes upper and lower case
	return o, errors.Join(append(unknown, err)...)
}

func (c *cluster) add(o any) {
	switch o := o.(type) {
	case *corev1.Namespace:
		c.namespace = o
	case *corev1.Service:
		c.services[o.Name] = o
	case *corev1.ConfigMap:
		c.settings[o.Name] = o
	case *appsv1.Deployment:
		c.pods[o.Name] = o.Spec.Template
	case *appsv1.StatefulSet:
		c.pods[o.Name], c.sets[o.Name] = o.Spec.Template, o
	case *networkingv1.NetworkPolicy:
		c.policies = append(c.policies, o)
	case *policyv1.PodDisruptionBudget:
		c.budgets = append(c.budgets, o)
	}
}

// variables returns a container's environment, with $(NAME) replaced.
func (c *cluster) variables(t *testing.T, container corev1.Container, pod string) map[string]string {
	t.Helper()
	found := map[string]string{}
	for _, from := range container.EnvFrom {
		settings := c.settings[from.ConfigMapRef.Name]
		if settings == nil {
			t.Fatalf("%s: no settings %q", container.Name, from.ConfigMapRef.Name)
		}
		for name, value := range settings.Data {
			found[name] = value
		}
	}
	for _, v := range container.Env {
		if v.ValueFrom != nil {
			found[v.Name] = pod // metadata.name is the only reference in use
			continue
		}
		for name, value := range found {
			v.Value = strings.ReplaceAll(v.Value, "$("+name+")", value)
		}
		found[v.Name] = v.Value
	}
	return found
}

// resolves returns an error unless a name in the cluster's namespace leads directly to a pod.
// The name must be that of a headless service, or of a pod in a stateful set behind one.
func (c *cluster) resolves(name string, port int32) error {
	pod, service, ofPod := strings.Cut(name, ".")
	if !ofPod {
		service = pod
	}
	s := c.services[service]
	switch {
	case s == nil:
		return fmt.Errorf("%s: there is no service %s", name, service)
	case s.Spec.ClusterIP != corev1.ClusterIPNone:
		return fmt.Errorf("%s: service %s has a balancer before it", name, service)
	case !s.Spec.PublishNotReadyAddresses:
		return fmt.Errorf("%s: service %s hides those that are not ready, and they look for each other", name, service)
	case !slices.ContainsFunc(s.Spec.Ports, func(p corev1.ServicePort) bool { return p.Port == port }):
		return fmt.Errorf("%s: service %s has no port %d", name, service, port)
	}
	if ofPod {
		set, _, _ := strings.Cut(pod, "-")
		if c.sets[set] == nil || c.sets[set].Spec.ServiceName != service {
			return fmt.Errorf("%s: no set %s is behind service %s", name, set, service)
		}
	}
	for key, value := range s.Spec.Selector {
		if c.pods[service].Labels[key] != value {
			return fmt.Errorf("%s: service %s selects other pods", name, service)
		}
	}
	return nil
}

// The names that the processes use for themselves and for each other must lead to them.
func TestNamesResolve(t *testing.T) {
	c := build(t)
	own := map[string]int32{"monitor": 8000, "provider": 9000, "node": 5000}
	for workload, port := range own {
		container := c.pods[workload].Spec.Containers[0]
		for _, pod := range []string{workload + "-0", workload + "-7"} {
			v := c.variables(t, container, pod)
			if err := c.resolves(v["GOSSIP_ADVERTISE"], port); err != nil {
				t.Errorf("%s goes by a name that does not lead to it: %v", pod, err)
			}
			if workload == "node" && v["GOSSIP_ADVERTISE"] != pod+".node" {
				t.Errorf("%s goes by %s", pod, v["GOSSIP_ADVERTISE"])
			}
			for _, name := range []string{"GOSSIP_MONITOR", "GOSSIP_PROVIDER"} {
				host, at, err := net.SplitHostPort(v[name])
				if v[name] == "" && workload != "node" {
					continue
				}
				if err != nil {
					t.Errorf("%s, %s: %v", workload, name, err)
					continue
				}
				if port := own[strings.ToLower(strings.TrimPrefix(name, "GOSSIP_"))]; at != fmt.Sprint(port) {
					t.Errorf("%s, %s=%s: want port %d", workload, name, v[name], port)
				} else if err := c.resolves(host, port); err != nil {
					t.Errorf("%s, %s=%s: %v", workload, name, v[name], err)
				}
			}
		}
	}
	seed := c.variables(t, c.pods["node"].Spec.Containers[0], "node-3")["GOSSIP_SEED_HOST"]
	if err := c.resolves(seed, 5000); err != nil {
		t.Errorf("the seed: %v", err)
	}
	for _, bad := range []string{"nobody", "node-0.monitor", "node-0.nobody"} {
		for _, port := range own {
			if c.resolves(bad, port) == nil {
				t.Errorf("%s resolves", bad)
			}
		}
	}
}

// Pods must fulfil the restricted policy of their namespace, have health probes, and write to
// volumes only.
func TestPodsAreConfined(t *testing.T) {
	c := build(t)
	if len(c.pods) != 3 {
		t.Fatalf("%d workloads, want 3", len(c.pods))
	}
	for name, pod := range c.pods {
		checkConfined(t, name, pod)
		for _, container := range pod.Spec.Containers {
			if container.Resources.Limits.Memory().IsZero() || container.Resources.Requests.Cpu().IsZero() {
				t.Errorf("%s: resources %+v", name, container.Resources)
			}
			for what, probe := range map[string]*corev1.Probe{
				"liveness": container.LivenessProbe, "readiness": container.ReadinessProbe,
			} {
				path := "/healthz"
				if name == "node" && what == "readiness" {
					path = "/readyz"
				}
				if probe == nil || probe.HTTPGet == nil || probe.HTTPGet.Path != path || !hasPort(container, probe) {
					t.Errorf("%s: %s probe %+v", name, what, probe)
				}
			}
			if v := c.variables(t, container, name+"-0"); v["GOSSIP_METRICS"] != ":9100" {
				t.Errorf("%s: /healthz is on %q", name, v["GOSSIP_METRICS"])
			}
		}
	}
	if b := c.budgets; len(b) != 1 || b[0].Spec.Selector.MatchLabels["app.kubernetes.io/name"] != "node" {
		t.Errorf("disruption budgets %+v, want one, of the nodes", b)
	}
}

// checkConfined checks that a pod fulfils the restricted policy.
func checkConfined(t *testing.T, name string, pod corev1.PodTemplateSpec) {
	t.Helper()
	s := pod.Spec.SecurityContext
	if s == nil || s.RunAsNonRoot == nil || !*s.RunAsNonRoot || s.RunAsUser == nil || *s.RunAsUser == 0 ||
		s.SeccompProfile == nil || s.SeccompProfile.Type != corev1.SeccompProfileTypeRuntimeDefault {
		t.Errorf("%s: pod security %+v", name, s)
	}
	if a := pod.Spec.AutomountServiceAccountToken; a == nil || *a {
		t.Errorf("%s: gets a token for Kubernetes itself", name)
	}
	for _, container := range pod.Spec.Containers {
		s := container.SecurityContext
		if s == nil || s.ReadOnlyRootFilesystem == nil || !*s.ReadOnlyRootFilesystem ||
			s.AllowPrivilegeEscalation == nil || *s.AllowPrivilegeEscalation ||
			s.Capabilities == nil || !slices.Equal(s.Capabilities.Drop, []corev1.Capability{"ALL"}) {
			t.Errorf("%s: container security %+v", name, s)
		}
	}
}

// Pods must start with any image and beside any other services, and recover from a bad
// manifest.
func TestPodsStart(t *testing.T) {
	c := build(t)
	for name, pod := range c.pods {
		if links := pod.Spec.EnableServiceLinks; links == nil || *links {
			t.Errorf("%s: a service called gossip sets GOSSIP_PORT, want enableServiceLinks: false", name)
		}
		for _, container := range pod.Spec.Containers {
			if container.ImagePullPolicy != corev1.PullIfNotPresent {
				t.Errorf("%s: imagePullPolicy %q keeps images that were loaded by hand from starting, want %s",
					name, container.ImagePullPolicy, corev1.PullIfNotPresent)
			}
		}
	}
	if len(c.sets) != 2 {
		t.Errorf("%d stateful sets, want those of the monitor and of the nodes", len(c.sets))
	}
	for name, set := range c.sets {
		if set.Spec.PodManagementPolicy != appsv1.ParallelPodManagement {
			t.Errorf("%s: podManagementPolicy %q never replaces a pod that failed to start, want %s",
				name, set.Spec.PodManagementPolicy, appsv1.ParallelPodManagement)
		}
	}
}

// Users leave the menu with Ctrl-C, attach again, and pipe lines into it.
func TestMenuCanBeAttached(t *testing.T) {
	menu := build(t).pods["monitor"].Spec.Containers[0]
	if !menu.Stdin || menu.StdinOnce || menu.TTY {
		t.Errorf("the monitor has stdin %v, stdinOnce %v, tty %v; want stdin alone",
			menu.Stdin, menu.StdinOnce, menu.TTY)
	}
}

// A pod is restarted when its template changes. A new protocol must restart all pods that run
// it.
func TestNewProtocolRestartsNodesAndProvider(t *testing.T) {
	files := filesys.MakeFsInMemory()
	manifests, err := filepath.Glob("../*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range manifests {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		changed := bytes.ReplaceAll(text, []byte("GOSSIP_VERSION=brr"), []byte("GOSSIP_VERSION=scrr"))
		if err := files.WriteFile(filepath.Base(path), changed); err != nil {
			t.Fatal(err)
		}
	}
	before, after := build(t), buildFrom(t, files, ".")
	for name, restarts := range map[string]bool{"provider": true, "node": true, "monitor": false} {
		if changed := !reflect.DeepEqual(before.pods[name], after.pods[name]); changed != restarts {
			t.Errorf("%s: restarted by another protocol: %v, want %v", name, changed, restarts)
		}
	}
}

// The harness starts its clusters from the same manifests, with an overlay. Kubernetes must accept
// the result, also under the restricted policy of the namespace.
func TestOverlayOfTheHarness(t *testing.T) {
	files := filesys.MakeFsInMemory()
	manifests, err := filepath.Glob("../*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range append(manifests, "../../../harness/internal/backend/kubernetes/testdata/kustomization.yaml") {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		folder := "run/base"
		if filepath.Base(filepath.Dir(path)) == "testdata" {
			folder = "run"
		}
		if err := files.WriteFile(filepath.Join(folder, filepath.Base(path)), text); err != nil {
			t.Fatal(err)
		}
	}
	c := buildFrom(t, files, "run")
	if c.namespace.Name != "gossip-run-test" || c.namespace.Labels["gossiprpc.harness"] != "run" ||
		c.namespace.Labels["pod-security.kubernetes.io/enforce"] != "restricted" ||
		c.namespace.Annotations["gossiprpc.harness/renewed"] == "" {
		t.Errorf("namespace %+v", c.namespace.ObjectMeta)
	}
	for name, pod := range c.pods {
		checkConfined(t, name, pod)
		container := pod.Spec.Containers[0]
		if container.Image != "registry.example/gossip:1" || container.Command[0] != "bash" ||
			container.LivenessProbe != nil || container.ReadinessProbe != nil || container.WorkingDir == "" ||
			len(pod.Spec.Volumes) != 1 || pod.Spec.Volumes[0].EmptyDir == nil ||
			pod.Spec.Volumes[0].Name != container.VolumeMounts[0].Name {
			t.Errorf("%s: %+v, volumes %+v", name, container, pod.Spec.Volumes)
		}
	}
	nodes := c.sets["node"].Spec.Template.Spec
	machines := nodes.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms[0]
	if !slices.Equal(machines.MatchExpressions[0].Values, []string{"machine-1", "machine-2"}) ||
		nodes.TopologySpreadConstraints[0].WhenUnsatisfiable != corev1.DoNotSchedule {
		t.Errorf("the nodes are spread by %+v over %+v", nodes.TopologySpreadConstraints, machines)
	}
	if set := c.sets["node"]; *set.Spec.Replicas != 20 || len(c.sets["monitor"].Spec.VolumeClaimTemplates) > 0 {
		t.Errorf("%d pods of nodes; volumes of the monitor: %+v", *set.Spec.Replicas, c.sets["monitor"].Spec.VolumeClaimTemplates)
	}
	for _, p := range c.policies {
		if port := p.Spec.Ingress[0].Ports[0]; p.Name == "processes" && (port.Port.IntVal != 5000 || *port.EndPort != 5999) {
			t.Errorf("the policy lets calls to ports %+v in, want 5000 to 5999", port)
		}
	}
}

func hasPort(container corev1.Container, probe *corev1.Probe) bool {
	return slices.ContainsFunc(container.Ports, func(p corev1.ContainerPort) bool {
		return p.Name == probe.HTTPGet.Port.StrVal && p.ContainerPort == 9100
	})
}

// The policies must select all pods, and let the cluster's own pods reach each of their
// ports.
func TestNetworkPolicies(t *testing.T) {
	open := map[int32]bool{}
	for _, p := range build(t).policies {
		if len(p.Spec.PodSelector.MatchExpressions) > 0 || !slices.Equal(p.Spec.PolicyTypes,
			[]networkingv1.PolicyType{networkingv1.PolicyTypeIngress}) {
			t.Errorf("%s leaves pods out: %+v", p.Name, p.Spec)
		}
		for _, rule := range p.Spec.Ingress {
			if len(rule.From) == 0 {
				t.Errorf("%s lets everybody in", p.Name)
			}
			for _, port := range rule.Ports {
				open[port.Port.IntVal] = true
			}
		}
	}
	for _, port := range []int32{5000, 8000, 9000, 9100} {
		if !open[port] {
			t.Errorf("nobody gets to port %d", port)
		}
	}
}

func TestUnknownFieldsAreRefused(t *testing.T) {
	for _, text := range []string{
		"apiVersion: v1\nkind: Service\nspec: {clusterIp: None}\n", "apiVersion: v1\nkind: Secret\n",
	} {
		if _, err := decode([]byte(text)); err == nil {
			t.Errorf("no error for\n%s", text)
		}
	}
}

// TestKey checks that each process of the locked cluster gets the Secret as its key file, and keeps its volumes.
func TestKey(t *testing.T) {
	locked := buildFrom(t, filesys.MakeFsOnDisk(), "../../kubernetes-key")
	for name, open := range build(t).pods {
		pod := locked.pods[name].Spec
		process := pod.Containers[0]
		volume, mount := pod.Volumes[len(open.Spec.Volumes)], process.VolumeMounts[len(open.Spec.Containers[0].VolumeMounts)]
		if volume.Secret.SecretName != "key" || *volume.Secret.DefaultMode != 0o440 || mount.Name != volume.Name ||
			!slices.Contains(process.Env, corev1.EnvVar{Name: "GOSSIP_KEY_FILE", Value: mount.MountPath + "/key"}) {
			t.Errorf("%s: volume %v at %v, variables %v", name, volume, mount, process.Env)
		}
	}
}
