package io.takhin.common.config;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.ConstructNode;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.resolver.ScalarResolver;
import org.snakeyaml.engine.v2.schema.Schema;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.io.IOContext;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLParser;

/** Creates the parsers of users' YAML files. They use the {@link YamlTypes}, and refuse duplicate keys and aliases. */
public final class YamlParsers {

    private YamlParsers() {}

    /** A parser of UTF-8, whose size the caller has limited. */
    public static JsonParser of(byte[] yaml, int depthMax) {
        return new Factory(depthMax).createParser(ObjectReadContext.empty(), yaml);
    }

    private static final class Types implements Schema, ScalarResolver {

        @Override
        public Tag resolve(String scalar, Boolean plain) {
            return plain ? YamlTypes.of(scalar) : Tag.STR;
        }

        @Override
        public ScalarResolver getScalarResolver() {
            return this;
        }

        @Override
        public Map<Tag, ConstructNode> getSchemaTagConstructors() {
            return Map.of();
        }
    }

    private static final class Factory extends YAMLFactory {

        Factory(int depthMax) {
            super(builder()
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(depthMax)
                            .build())
                    .loadSettings(LoadSettings.builder()
                            .setSchema(new Types())
                            .setCodePointLimit(Integer.MAX_VALUE)
                            .build()));
        }

        @Override
        protected YAMLParser _createParser(
                ObjectReadContext reading, IOContext io, byte[] yaml, int offset, int length) {
            var text = _createReader(yaml, offset, length, null, io);
            return new YAMLParser(
                    reading,
                    io,
                    _getBufferRecycler(),
                    _streamReadFeatures,
                    _formatReadFeatures,
                    _loadSettings,
                    text,
                    true) {

                @Override
                public @Nullable JsonToken nextToken() {
                    var token = super.nextToken();
                    // Jackson would read an alias as the name of its anchor.
                    if (isCurrentAlias()) {
                        throw new StreamReadException(
                                this, "aliases such as *" + getString() + " are not supported: repeat the value");
                    }
                    return token;
                }

                @Override
                protected @Nullable Boolean _matchYAMLBoolean(String scalar, int chars) {
                    return YamlTypes.of(scalar).equals(Tag.BOOL) ? (Boolean) YamlTypes.isTrue(scalar) : null;
                }
            };
        }
    }
}
