package dev.hone.spring;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.runtime.JarModels;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.core.io.support.ResourcePatternResolver;
import org.springframework.util.StringUtils;

/** Finds models among the resources of an application. */
final class ClassPathModels {
    static final String PREFIX = "classpath:";

    private ClassPathModels() {}

    /** @param name of a model that Hone's Maven plugin has built, or the path of a resource folder or a GGUF file */
    static Path path(String name) {
        if (JarModels.exists(name)) { return JarModels.folder(name); }
        String path = name.replaceAll("^/+|/+$", "");
        ResourcePatternResolver resources = new PathMatchingResourcePatternResolver();
        Resource root = resources.getResource(PREFIX + path);
        if (path.isEmpty() || !root.exists()) {
            throw new ModelException("the class path has neither " + path + " nor " + JarModels.ROOT + path
                    + ": put the model into src/main/resources/" + path + ", or build it with hone-maven-plugin");
        }
        try {
            if (root.isFile()) { return root.getFile().toPath(); }
            if (root.isReadable()) {
                String file = path.substring(path.lastIndexOf('/') + 1);
                return JarModels.unpack(Map.of(file, root.getURL())).resolve(file);
            }
            Map<String, URL> files = new TreeMap<>();
            for (Resource file : resources.getResources(PREFIX + path + "/**")) {
                if (!file.isReadable()) { continue; }
                String address = StringUtils.uriDecode(file.getURL().toString(), StandardCharsets.UTF_8);
                String entry = address.substring(address.lastIndexOf("!/") + 1);
                files.put(entry.substring(entry.indexOf("/" + path + "/") + path.length() + 2), file.getURL());
            }
            return JarModels.unpack(files);
        } catch (IOException failure) {
            throw new UncheckedIOException("the model " + path + " cannot be unpacked: " + failure.getMessage(),
                    failure);
        }
    }
}
